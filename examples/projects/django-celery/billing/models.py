from django.db import models


class Invoice(models.Model):
    cents = models.PositiveIntegerField()
    paid = models.BooleanField(default=False)


def charge_due() -> None:
    for invoice in Invoice.objects.filter(paid=False):
        print(f"charging {invoice.cents} cents")
        invoice.paid = True
        invoice.save()

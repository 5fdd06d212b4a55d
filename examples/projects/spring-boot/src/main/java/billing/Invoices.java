package billing;

/** Two machines that charge at the same time would charge a customer twice. */
public interface Invoices {
    void charge();
}

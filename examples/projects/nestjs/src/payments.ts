export async function chargeAll(): Promise<void> {
  await fetch('https://payments.example/charges', { method: 'POST' });
}

// The test replaces this module, so it is never loaded there.
exports.chargeAll = async () => {
  console.log('charging all customers');
};

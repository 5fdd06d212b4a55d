// Run from the repository's root, so that it also covers the examples and the report's scripts.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  { rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { ignores: ['reports/**'], languageOptions: { globals: globals.node } },
  { files: ['reports/**'], languageOptions: { globals: globals.browser } },
];

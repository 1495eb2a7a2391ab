// The recommended rules, as far as the type checker does not cover them, and those that keep text from becoming markup.
const rules = [
  "eqeqeq", "no-cond-assign", "no-constant-condition", "no-control-regex", "no-dupe-else-if", "no-duplicate-case",
  "no-duplicate-imports", "no-empty", "no-eval", "no-fallthrough", "no-irregular-whitespace", "no-new-func",
  "no-prototype-builtins", "no-redeclare", "no-self-assign", "no-unreachable", "no-unsafe-finally",
  "no-unsafe-optional-chaining", "no-unused-vars", "no-useless-assignment", "no-useless-escape", "no-var",
  "prefer-const", "use-isnan", "valid-typeof",
];
const markup = /^(innerHTML|outerHTML|insertAdjacentHTML|write)$/;

export default [
  {
    files: ["Sources/**/*.js", "eslint.config.mjs"],
    rules: {
      ...Object.fromEntries(rules.map((rule) => [rule, "error"])),
      "no-restricted-syntax": [
        "error",
        `AssignmentExpression[left.property.name=${markup}]`,
        `CallExpression[callee.property.name=${markup}]`,
      ],
    },
  },
];

import { UNCHECKED } from './tests/tidy/lint/unchecked.js';

/** The sources of starters and answers. Their `//:` markers apply to a line, which Prettier would split or indent. */
const TASKS = 'program/tasks/';

export default {
  printWidth: 120,
  singleQuote: true,
  quoteProps: 'preserve',
  embeddedLanguageFormatting: 'off',
  overrides: [
    {
      // `requirePragma` skips a file that lacks the comment `@format`, so no second list of files is needed.
      files: [...UNCHECKED, TASKS].map((path) => (path.endsWith('/') ? `${path}**` : path)),
      options: { requirePragma: true },
    },
  ],
};

/** The page of errors, from the tables in lib/errors/. */
import { errorTable } from '../lib/errors/table.js';
import type { ErrorCode } from '../lib/errors.js';

const cell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('<', '&lt;').replaceAll('\n', '<br>');

/** Examples for messages that say nothing until they are filled in. */
const EXAMPLES: Readonly<Partial<Record<ErrorCode, string>>> = {
  METHOD_REFUSED: 'GetUnlockKey is for the local socket only',
  INVALID_SPEC: 'default address pools overlap: 10.0.0.0/8, 10.1.0.0/16',
  BODY_UNREADABLE: 'tail value must be a positive integer or "all"',
  ENGINE_REFUSED: 'creating container failed: invalid mount config',
  STACK_FILE_INVALID: 'shop.yml:2:19: services.web: unknown key "hostnam": did you mean "hostname"?',
  USAGE: 'the input device is not a TTY',
};

export function errorsPage(): string {
  const rows = Object.entries(errorTable).map(([code, row]) => {
    const example = EXAMPLES[code as ErrorCode];
    const message = example === undefined ? cell(row.message) : `such as: ${cell(example)}`;
    return `| \`${code}\` | ${message} | ${row.grpcStatus}${row.retryable ? ', retryable' : ''} |`;
  });
  return `# Errors

Every error has a code. The daemon's log and the APIs show the code, and commands show the message.
So to look up a message, search this page for some of its words.

- Words in {braces} are filled in.
- If the whole message varies, the table shows one example, after "such as".
- An error is marked "retryable" if its cause may go away, so that the same call may succeed later.

\`npm run docs\` makes this page from \`lib/errors/\`.

| code | message | gRPC status |
|---|---|---|
${rows.join('\n')}
`;
}

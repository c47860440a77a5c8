/** Consents: the answers to questions, as users write them and as requests carry them. */
import { swarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { createQuestionError, isQuestionCode, QUESTION_CODES, type Question, type QuestionCode } from './question.js';

export interface ConsentOptions {
  /** Each entry is "CODE" for all objects of a question, or "CODE=OBJECT" for one. */
  accept?: readonly string[] | undefined;
}

export interface ConsentFields {
  accepted?: { values: string[] };
}

/** The questions that also have a flag of their own. */
export const CONSENT_FLAGS = { OLDER_DATA: '--accept-older-data', EMPTY_DATA: '--accept-empty-data' } as const;

export const isAccepted = ({ accept = [] }: ConsentOptions, code: string, object: string): boolean =>
  accept.includes(code) || accept.includes(`${code}=${object}`);

/** Whether a question of this code has a consent for at least one object. */
export const isAnyAccepted = ({ accept = [] }: ConsentOptions, code: QuestionCode): boolean =>
  accept.some((consent) => consent.split('=')[0] === code);

/** Returns the consents that answer exactly these questions. */
export const listConsents = (questions: readonly Question[]): string[] => [
  ...new Set(
    questions.flatMap(({ code, objects }) => (objects.length > 0 ? objects.map((name) => `${code}=${name}`) : code)),
  ),
];

export const isAnswered = (question: Question, { accept = [] }: ConsentOptions): boolean =>
  accept.includes(question.code) || listConsents([question]).every((consent) => accept.includes(consent));

/** Throws an error with the questions that lack a consent. */
export function checkAnswered(questions: readonly Question[], consent: ConsentOptions): void {
  const open = questions.filter((question) => !isAnswered(question, consent));
  if (open.length > 0) throw createQuestionError(open);
}

const toFlagValue = (code: string): string => code.toLowerCase().replaceAll('_', '-');

/** Reads a value of `--accept`, such as "port-takeover=shop_ssh". Throws INVALID_FIELD. */
export function parseConsent(value: string): string {
  const [name = '', ...object] = value.trim().split('=');
  const code = name.toUpperCase().replaceAll('-', '_');
  if (isQuestionCode(code)) return [code, ...object].join('=');
  const expected = `one of ${QUESTION_CODES.map(toFlagValue).sort().join(', ')}`;
  throw swarmError('INVALID_FIELD', { field: '--accept', value, expected });
}

/** Returns the flag that answers all questions of a code. */
export const formatConsentFlag = (code: string): string =>
  (CONSENT_FLAGS as Record<string, string>)[code] ?? `--accept ${shellQuote(toFlagValue(code))}`;

export const encodeConsent = ({ accept = [] }: ConsentOptions): ConsentFields =>
  accept.length > 0 ? { accepted: { values: [...accept] } } : {};

export const decodeConsent = (request: {
  accepted?: { values?: string[] } | null | undefined;
  accept_older_data?: boolean | undefined;
  accept_empty_data?: boolean | undefined;
}): ConsentOptions => ({
  accept: [
    ...(request.accepted?.values ?? []),
    ...(request.accept_older_data ? ['OLDER_DATA'] : []),
    ...(request.accept_empty_data ? ['EMPTY_DATA'] : []),
  ],
});

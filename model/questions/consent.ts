/**
 * Consents: the answers to questions, as users write them and as requests carry them. "CODE" answers all questions of
 * a code, "CODE=OBJECT" all about one object, and "CODE=OBJECT@FINGERPRINT" one finding.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../lib/errors.js';
import { isQuestionCode, QUESTION_CODES } from '../../lib/errors/questions.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Question } from '../../proto/gen/swarm/v1/Question.js';

export interface ConsentOptions {
  accept?: readonly string[] | undefined;
}

export interface ConsentFields {
  accepted?: { values: string[] };
}

/** Scripts may still answer the questions of earlier releases. */
const REMOVED_CODES: ReadonlySet<string> = new Set([
  'BRIDGE_FILTER',
  'DATA_WAIT',
  'DUMP_PIPE',
  'LOST_PATH',
  'PORT_TAKEOVER',
  'RARER_BACKUPS',
  'SECOND_SERVER',
  'SSH_PORT',
  'UNLISTED_CERTIFICATES',
  'UNSELECTED_SERVICE',
]);

const FINGERPRINT = /@[0-9a-f]{8}$/;

export const isConsentCode = (code: string): boolean => isQuestionCode(code) || REMOVED_CODES.has(code);

export const createObjectConsent = (code: string, object: string): string => `${code}=${object}`;

/** Returns a consent that answers what `consent` does, but only while `facts` are the same. */
export function narrowConsent(consent: string, facts: readonly unknown[]): string {
  const hash = createHash('sha256').update(JSON.stringify([consent, facts]));
  return `${consent.replace(FINGERPRINT, '')}@${hash.digest('hex').slice(0, 8)}`;
}

export function splitConsent(consent: string): { code: string; object: string } {
  const [code = '', ...object] = consent.replace(FINGERPRINT, '').split('=');
  return { code, object: object.join('=') };
}

export function isAccepted(consent: string, { accept = [] }: ConsentOptions): boolean {
  const { code, object } = splitConsent(consent);
  return [code, createObjectConsent(code, object), consent].some((each) => accept.includes(each));
}

/** Returns the consents that answer exactly these questions. A manager of 0.25.0 names only their objects. */
export const listConsents = (questions: readonly Question[]): string[] => [
  ...new Set(
    questions.flatMap(({ code, objects, consents }) =>
      consents.length > 0 ? consents : objects.map((object) => createObjectConsent(code, object)),
    ),
  ),
];

export const isAnswered = (question: Question, options: ConsentOptions): boolean =>
  listConsents([question]).every((consent) => isAccepted(consent, options));

export const toFlagValue = (consent: string): string =>
  consent.replace(/^\w+/, (code) => code.toLowerCase().replaceAll('_', '-'));

/** Reads a value of `--accept`, such as "empty-data=shop_db". Throws INVALID_FIELD. */
export function parseConsent(value: string): string {
  const [name = '', ...object] = value.trim().split('=');
  const code = name.toUpperCase().replaceAll('-', '_');
  if (isConsentCode(code)) return [code, ...object].join('=');
  const expected = `one of ${QUESTION_CODES.map(toFlagValue).sort().join(', ')}`;
  throw swarmError('INVALID_FIELD', { field: '--accept', value, expected });
}

/** Returns the flags that answer exactly these questions. */
export const formatConsentFlags = (questions: readonly Question[]): string =>
  listConsents(questions)
    .map((consent) => `--accept ${shellQuote(toFlagValue(consent))}`)
    .join(' ');

export const encodeConsent = ({ accept = [] }: ConsentOptions): ConsentFields =>
  accept.length > 0 ? { accepted: { values: [...accept] } } : {};

export const decodeConsent = (request: { accepted?: { values?: string[] } | null | undefined }): ConsentOptions => ({
  accept: request.accepted?.values ?? [],
});

/**
 * Parses the responses of an ACME certificate authority (RFC 8555). Nothing in them is trusted to have the right form.
 */
import * as v from 'valibot';
import { parseTime, type Millis } from '../../../../lib/clock.js';
import { truncateToBytes } from '../../../../lib/truncate.js';
import { limits } from '../../../../lib/limits.js';
import type { OutboundResponse } from '../../outbound/http.js';
import { AuthorityFailure, type AuthorityFailureKind } from '../authority.js';

const Url = v.pipe(v.string(), v.url(), v.startsWith('https://'));
const Time = v.pipe(v.string(), v.transform(parseTime), v.finite());
const Problem = v.object({
  type: v.nullish(v.string(), ''),
  detail: v.nullish(v.string(), ''),
  subproblems: v.nullish(v.array(v.object({ detail: v.nullish(v.string(), '') })), []),
});
type Problem = v.InferOutput<typeof Problem>;

export const AcmeDirectory = v.object({
  newNonce: Url,
  newAccount: Url,
  newOrder: Url,
  renewalInfo: v.nullish(Url),
  meta: v.nullish(v.object({ externalAccountRequired: v.nullish(v.boolean()) })),
});
export type AcmeDirectory = v.InferOutput<typeof AcmeDirectory>;

export const AcmeOrder = v.object({
  status: v.string(),
  authorizations: v.nullish(v.array(Url), []),
  finalize: v.fallback(Url, ''),
  certificate: v.fallback(Url, ''),
  error: v.nullish(Problem),
});

const Challenge = v.object({
  type: v.string(),
  url: Url,
  token: v.nullish(v.string(), ''),
  status: v.string(),
  error: v.nullish(Problem),
  validationRecord: v.nullish(v.array(v.object({ addressUsed: v.nullish(v.string(), '') })), []),
});
export const AcmeAuthorization = v.object({ status: v.string(), challenges: v.nullish(v.array(Challenge), []) });

export const RenewalInfo = v.object({ suggestedWindow: v.object({ start: Time, end: Time }) });

function parse<Schema extends v.GenericSchema>(schema: Schema, text: string): v.InferOutput<Schema> | undefined {
  try {
    return v.parse(schema, JSON.parse(text));
  } catch {
    return undefined;
  }
}

export function parseAcmeResponse<Schema extends v.GenericSchema>(
  schema: Schema,
  { text }: OutboundResponse,
): v.InferOutput<Schema> {
  const content = parse(schema, text);
  if (content === undefined) throw createNotAcmeFailure();
  return content;
}

export function requireLocation({ headers }: OutboundResponse): string {
  if (!v.is(Url, headers.location)) throw createNotAcmeFailure();
  return headers.location;
}

const createNotAcmeFailure = (): AuthorityFailure =>
  new AuthorityFailure('postponed', 'the response of the authority is not valid ACME: check --acme-directory');

/** Returns the end of the problem's URN, such as "badNonce". */
export const getProblemType = ({ text }: OutboundResponse): string =>
  parse(Problem, text)?.type.split(':').at(-1) ?? '';

/** Returns one line of limited length. */
export function formatProblem({ type, detail, subproblems }: Problem): string {
  const text = [detail || type, ...subproblems.map((each) => each.detail)].join(' ');
  return truncateToBytes(text.replace(/[\p{Cc}\s]+/gu, ' ').trim(), limits.acme_problem_bytes_max);
}

export function parseRetryAfter({ headers }: OutboundResponse, now: Millis): Millis | undefined {
  const text = headers['retry-after'] ?? '';
  const at = /^\d+$/.test(text) ? now + Number(text) * 1000 : parseTime(text);
  return at > now ? Math.min(at, now + limits.acme_retry_after_ms_max) : undefined;
}

export function toAuthorityFailure(reply: OutboundResponse, now: Millis): AuthorityFailure {
  const problem = parse(Problem, reply.text);
  const detail = (problem && formatProblem(problem)) || `status ${reply.status}`;
  return new AuthorityFailure(classifyFailure(reply), `the authority answers: ${detail}`, parseRetryAfter(reply, now));
}

/**
 * `no_account` (the authority does not know our ACME account) and `unavailable` block the certificate requests for all
 * host names. `postponed`: the same request may succeed later. `refused`: it would fail again.
 */
function classifyFailure(reply: OutboundResponse): AuthorityFailureKind {
  const type = getProblemType(reply);
  if (type === 'accountDoesNotExist') return 'no_account';
  if (reply.status === 503 || type === 'badNonce') return 'unavailable';
  return reply.status >= 500 || reply.status === 429 || type === 'rateLimited' ? 'postponed' : 'refused';
}

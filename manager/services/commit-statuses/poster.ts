/** One try to post a commit's status: finds the server's API, posts, and classifies the answer. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort, runWithTimeout } from '../../../lib/timeout.js';
import { formatStatusName } from '../../../model/follow/status-queue.js';
import { findWebAddress, type WebAddress } from '../../../model/follow/web-address.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import type { StackFollow } from '../../../proto/types.js';
import { describeConnectionError } from '../../monitoring/channels/send.js';
import { sendGitApiRequest, type GitApiResponse, type SendGitApiRequest } from './http.js';
import { findHostedApi, listPossibleApis, type GitProvider, type RepositoryApi } from './providers.js';

export interface StatusPostResult {
  /** `failed`: another try may succeed. `refused`: not until a person changes something. */
  outcome: 'posted' | 'failed' | 'refused';
  /** Has only our own words, since a server's might quote the token. */
  failure: string;
  /** "": not known. */
  provider: string;
  limitedFor: Millis;
}

/** Rejects only with the reason of `signal`. */
export type PostCommitStatus = (
  follow: StackFollow,
  status: CommitStatus,
  signal: AbortSignal,
) => Promise<StatusPostResult>;

/** In characters. GitLab takes no longer name, and GitHub no longer description. */
const LENGTHS_MAX = { name: 255, description: 140 };

export function createStatusPoster(clock: Clock): PostCommitStatus {
  /** By the repository's address. Only those whose last post has succeeded, since a server may be replaced. */
  const knownApis = new Map<string, RepositoryApi>();

  async function post(follow: StackFollow, status: CommitStatus, signal: AbortSignal): Promise<StatusPostResult> {
    const { spec, credentials } = follow;
    const send: SendGitApiRequest = (request) =>
      sendGitApiRequest(request, { ca: spec.ca_certificate, now: clock.now(), signal });
    const address = findWebAddress(spec);
    const key = JSON.stringify(address);
    const api = findHostedApi(address) ?? knownApis.get(key) ?? (await probeServer(address, send));
    if ('outcome' in api) return api;
    knownApis.delete(key);
    const content = {
      ...{ commit: status.commit, state: status.state, branch: spec.branch },
      name: fitText(formatStatusName(follow), LENGTHS_MAX.name),
      description: fitText(status.description, LENGTHS_MAX.description),
    };
    const token = credentials?.token ?? '';
    const result = judgeResponse(
      await api.provider.post(api, content, (request) => send({ ...request, token })),
      api.provider,
    );
    if (knownApis.size >= limits.followed_stacks_max) knownApis.clear();
    if (result.outcome === 'posted') knownApis.set(key, api);
    return result;
  }

  return (follow, status, stopSignal) =>
    runWithTimeout(clock, { ms: limits.commit_status_try_ms, signal: stopSignal }, async (signal) => {
      try {
        return await raceWithAbort(post(follow, status, signal), signal); // a DNS lookup cannot be aborted
      } catch (error) {
        stopSignal.throwIfAborted();
        const why = signal.aborted ? 'no answer in time' : describeConnectionError(error, 'server');
        const failure = `cannot reach the API of ${findWebAddress(follow.spec).origin}: ${why}${adviseWebUrl(follow)}`;
        return { outcome: 'failed', failure, provider: '', limitedFor: 0 };
      }
    });
}

const adviseWebUrl = ({ spec }: StackFollow): string =>
  spec.url.startsWith('https:') || spec.web_url !== '' || findHostedApi(findWebAddress(spec))
    ? ''
    : '. If its pages have another port or path, give --web-url';

/** GitHub refuses the characters that take four bytes, such as emoji. */
const fitText = (text: string, lengthMax: number): string =>
  text.replace(/[\u{10000}-\u{10FFFF}]/gu, '?').slice(0, lengthMax);

/** Sends no token, so that only a server with a known API gets it. */
async function probeServer(address: WebAddress, send: SendGitApiRequest): Promise<RepositoryApi | StatusPostResult> {
  for (const api of listPossibleApis(address)) {
    const response = await send({ url: api.url + api.provider.probePath });
    if (api.provider.recognizes(response)) return api;
    if (isTemporaryFailure(response)) return { ...describeTemporaryFailure(response, address.origin), provider: '' };
  }
  const failure = `${address.origin} does not answer like GitHub, GitLab, Gitea or Forgejo`;
  return { outcome: 'refused', failure, provider: '', limitedFor: 0 };
}

/** With 409, GitLab says that another update of the commit is in progress. */
const isTemporaryFailure = ({ status, limitedFor }: GitApiResponse): boolean =>
  status >= 500 || status === 408 || status === 409 || (status >= 400 && limitedFor > 0);

function describeTemporaryFailure(
  { status, limitedFor }: GitApiResponse,
  server: string,
): Omit<StatusPostResult, 'provider'> {
  const isLimited = status < 500 && limitedFor > 0;
  const failure = isLimited ? `the rate limit of ${server} is reached` : `${server} answers with status ${status}`;
  return { outcome: 'failed', failure, limitedFor };
}

function judgeResponse(response: GitApiResponse, { name: provider, permission }: GitProvider): StatusPostResult {
  const { status, limitedFor } = response;
  if (status >= 200 && status < 300) return { outcome: 'posted', failure: '', provider, limitedFor };
  if (isTemporaryFailure(response)) return { ...describeTemporaryFailure(response, provider), provider };
  let failure = `${provider} refuses it with status ${status}`;
  if (status < 400) failure = `${provider} redirects, and no token follows a redirect. Give the repository's new URL`;
  if (status === 401) failure = `${provider} does not accept the token for its API`;
  // To hide a private repository, servers answer 404 in place of 403.
  if (status === 403 || status === 404)
    failure = `the token may not write statuses. At ${provider}, it needs ${permission}`;
  return { outcome: 'refused', failure, provider, limitedFor };
}

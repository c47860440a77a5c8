/** The APIs for commit statuses of GitHub, GitLab, and Gitea or Forgejo, and how to tell which a server has. */
import type { WebAddress } from '../../../model/follow/web-address.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import type { GitApiResponse, SendGitApiRequest } from './http.js';

export interface StatusContent extends Pick<CommitStatus, 'commit' | 'state' | 'description'> {
  name: string;
  branch: string;
}

export interface GitProvider {
  name: string;
  /** What a token needs to write statuses, in the provider's words. */
  permission: string;
  /** Of the API, on a server that users run themselves. */
  apiPath: string;
  /** Returns how many parts at the start of a repository's path may be the folder in which the server is installed. */
  listPrefixLengths(path: readonly string[]): number[];
  /** A path in the API whose answer shows the provider, even without a login. */
  probePath: string;
  recognizes(response: GitApiResponse): boolean;
  post(api: RepositoryApi, status: StatusContent, send: SendGitApiRequest): Promise<GitApiResponse>;
}

export interface RepositoryApi {
  provider: GitProvider;
  url: string;
  /** The parts of the repository's name, such as its owner and its own name. */
  repository: readonly string[];
}

/** Gitea has GitHub's API, with more states. */
const postLikeGitHub =
  (cancelledState: string): GitProvider['post'] =>
  ({ url, repository }, { commit, state, description, name }, send) => {
    const states = { running: 'pending', waiting: 'pending', succeeded: 'success', failed: 'failure' };
    return send({
      url: `${url}/repos/${repository.map(encodeURIComponent).join('/')}/statuses/${commit}`,
      body: { state: state === 'cancelled' ? cancelledState : states[state], context: name, description },
    });
  };

const github: GitProvider = {
  name: 'GitHub',
  permission: 'the permission to write "Commit statuses", or the scope repo:status',
  apiPath: '/api/v3',
  listPrefixLengths: (path) => (path.length === 2 ? [0] : []),
  probePath: '/meta',
  recognizes: ({ headers }) => 'x-github-enterprise-version' in headers || 'x-github-request-id' in headers,
  post: postLikeGitHub('error'),
};

const gitea: GitProvider = {
  name: 'Gitea or Forgejo',
  permission: 'the scope write:repository',
  apiPath: '/api/v1',
  listPrefixLengths: (path) => (path.length >= 2 ? [path.length - 2] : []),
  probePath: '/version',
  recognizes: ({ status, body }) =>
    (status === 200 && /^\{\s*"version"\s*:/.test(body)) || (status === 403 && /only signed in user/i.test(body)),
  post: postLikeGitHub('skipped'),
};

const GITLAB_STATES: Readonly<Record<CommitStatus['state'], string>> = {
  running: 'running',
  waiting: 'pending',
  succeeded: 'success',
  failed: 'failed',
  cancelled: 'canceled',
};

const gitlab: GitProvider = {
  name: 'GitLab',
  permission: 'the scope api, and a role that may merge into the branch',
  apiPath: '/api/v4',
  listPrefixLengths: (path) => [0, 1, 2].filter((length) => path.length >= length + 2),
  probePath: '/version',
  recognizes: ({ status, headers, body }) =>
    status === 401 && ('x-gitlab-meta' in headers || /^\{\s*"message"\s*:\s*"401 Unauthorized"/.test(body)),
  /**
   * A status is a job, which can neither repeat its state nor return to `pending`. After its end, another begins. Without
   * `pipeline_id`, it joins the commit's latest pipeline, and a job in an earlier one would run for ever.
   */
  async post({ url, repository }, { commit, state, description, name, branch }, send) {
    const project = `${url}/projects/${encodeURIComponent(repository.join('/'))}`;
    const query = new URLSearchParams({ name, ref: branch, per_page: '1' }).toString();
    const earlier = await send({ url: `${project}/repository/commits/${commit}/statuses?${query}` });
    if (earlier.status !== 200) return earlier;
    const pipelineId = /"pipeline_id":\s*(\d+)/.exec(earlier.body)?.[1];
    const postState = (next: CommitStatus['state']): Promise<GitApiResponse> =>
      send({
        url: `${project}/statuses/${commit}`,
        body: { state: GITLAB_STATES[next], name, description, ref: branch, pipeline_id: pipelineId },
      });
    const response = await postState(state);
    if (response.status !== 400 || !response.body.includes('Cannot transition status')) return response;
    if (state === 'running') return { ...response, status: 200 };
    const ended = await postState('cancelled');
    return ended.status < 300 ? postState(state) : ended;
  },
};

/** Returns the API of a public service, whose host may differ from those for git. */
export function findHostedApi({ origin, path: repository }: WebAddress): RepositoryApi | undefined {
  if (/^https:\/\/(?:www\.|ssh\.)?github\.com$/.test(origin))
    return { provider: github, url: 'https://api.github.com', repository };
  const [, enterpriseHost] = /^https:\/\/([\w-]+\.ghe\.com)$/.exec(origin) ?? [];
  if (enterpriseHost) return { provider: github, url: `https://api.${enterpriseHost}`, repository };
  if (/^https:\/\/(?:altssh\.)?gitlab\.com$/.test(origin))
    return { provider: gitlab, url: 'https://gitlab.com/api/v4', repository };
  return undefined;
}

/** Returns the APIs that a server may have for this repository. */
export const listPossibleApis = ({ origin, path }: WebAddress): RepositoryApi[] =>
  [gitea, gitlab, github].flatMap((provider) =>
    provider.listPrefixLengths(path).map((length) => ({
      provider,
      url: [origin, ...path.slice(0, length).map(encodeURIComponent)].join('/') + provider.apiPath,
      repository: path.slice(length),
    })),
  );

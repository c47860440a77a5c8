/** Serves the users' requests about stacks that follow a git branch. The leader's loop does the polls and deploys. */
import { assertNever, must } from '../../../lib/assert.js';
import { parseTime, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import {
  chooseDeployKeyType,
  computeKeyFingerprint,
  isSameServer,
  parseGitRemote,
  type GitRemote,
} from '../../../model/follow/remote.js';
import { normalizeFollowSpec } from '../../../model/follow/spec.js';
import { isAttemptInProgress, resumeUndoesChanges } from '../../../model/follow/state.js';
import { findWebAddress } from '../../../model/follow/web-address.js';
import { createObjectConsent } from '../../../model/questions/consent.js';
import { validateStackName } from '../../../model/stack/name.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import type { ControlStackFollowRequest } from '../../../proto/gen/swarm/v1/ControlStackFollowRequest.js';
import type { FollowStackRequest } from '../../../proto/gen/swarm/v1/FollowStackRequest.js';
import type { StackFollow } from '../../../proto/types.js';
import { redactStackFollow } from '../../rules/objects/redact.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { readStackVariables } from '../../rules/objects/variables.js';
import { checkCount, checkKnownEnum, fieldError } from '../../rules/validate/errors.js';
import type { Store, StoreMoment, StoreView } from '../../store/types.js';
import {
  getRecoveryEpoch,
  planFollowUpdate,
  withAttemptCancelled,
  withCheckRequest,
  withPause,
  withRetry,
} from './record.js';
import type { SshKeyTools } from './runner.js';

export interface FollowApiOptions {
  store: Store;
  clock: Clock;
  /** Unset in a manager that runs no programs, such as that of a simulation. */
  sshKeys?: SshKeyTools | undefined;
}

type FollowSettings = Pick<
  StackFollow,
  'spec' | 'credentials' | 'deploy_key' | 'host_key' | 'has_token' | 'registries'
>;

export class FollowApi {
  readonly #options: FollowApiOptions;

  constructor(options: FollowApiOptions) {
    this.#options = options;
  }

  list(stack: string): StackFollow[] {
    return [...this.#options.store.view.stackFollows.values()]
      .filter(({ id }) => stack === '' || id === stack)
      .map(redactStackFollow)
      .sort((a, b) => compareNaturally(a.id, b.id));
  }

  /** A pause stays, so that a change of the settings does not undo a colleague's rollback. */
  async follow(request: FollowStackRequest, { signal }: ClusterCall): Promise<StackFollow> {
    const { store, clock } = this.#options;
    const id = validateStackName(request.stack);
    const settings = await this.#resolveSettings(request, signal);
    const build = (view: StoreView): StackFollow => {
      const stored = view.stackFollows.get(id);
      if (stored) return withRetry(view, { ...withAttemptCancelled(stored, clock.now()), ...settings, approval: null });
      checkCount('followed stacks', [...view.stackFollows.values(), id], limits.followed_stacks_max);
      return withRetry(view, makeStackFollow({ id, ...settings, epoch: getRecoveryEpoch(view) }));
    };
    if (request.dry_run) return redactStackFollow(build(store.view));
    await store.update((view) => planFollowUpdate(view, build(view)));
    return redactStackFollow(requireFollow(store.view, id));
  }

  async control(request: ControlStackFollowRequest, { author = '' }: ClusterCall): Promise<StackFollow> {
    const { store, clock } = this.#options;
    checkKnownEnum('action', request.action);
    await store.update((view) => {
      const stored = requireFollow(view, request.stack);
      return planFollowUpdate(view, applyAction({ view, now: clock.now() }, stored, request, author));
    });
    return redactStackFollow(requireFollow(store.view, request.stack));
  }

  unfollow(stack: string): Promise<void> {
    return this.#options.store.update((view) => [
      { action: 'remove', kind: 'stack_follow', object: requireFollow(view, stack) },
    ]);
  }

  /** A stored token goes to no other server, where whoever has changed the URL could read it. */
  async #resolveSettings(request: FollowStackRequest, signal: AbortSignal): Promise<FollowSettings> {
    const { view } = this.#options.store;
    const { stack } = request;
    const stored = view.stackFollows.get(stack);
    const spec = normalizeFollowSpec(stack, makeStackFollow({ spec: request.spec }).spec);
    if (spec.build_node !== '') resolveNode(view, spec.build_node);
    const remote = parseGitRemote(spec.url);
    validateCredentials(request, remote);
    const forSameServer = stored && isSameServer(parseGitRemote(stored.spec.url), remote) ? stored : undefined;
    const keepsToken = forSameServer && findWebAddress(forSameServer.spec).origin === findWebAddress(spec).origin;
    const token = request.token.trim() || (keepsToken ? (forSameServer.credentials?.token ?? '') : '');
    const logins = Object.entries({ ...stored?.credentials?.registry_logins, ...request.registry_logins }).filter(
      ([, login]) => login !== '',
    );
    if (Buffer.byteLength(JSON.stringify([spec, token, logins])) > limits.follow_settings_bytes_max)
      throw swarmError('LIMIT_REACHED', {
        what: 'the size of the settings and credentials, in bytes',
        limit: limits.follow_settings_bytes_max,
      });
    const usesSsh = remote.protocol === 'ssh';
    const hostKey = usesSsh ? await this.#pinHostKey(request, remote, forSameServer?.host_key, signal) : '';
    const storedKey = { publicKey: stored?.deploy_key ?? '', privateKey: stored?.credentials?.ssh_key ?? '' };
    const type = chooseDeployKeyType(spec.url);
    const isKeyRefused = type === 'rsa' && !storedKey.publicKey.startsWith('ssh-rsa ') && !forSameServer?.attempt;
    const needsKey = usesSsh && (storedKey.publicKey === '' || isKeyRefused) && !request.dry_run;
    const key = needsKey ? await this.#sshKeys.generateDeployKey(`swarm-${stack}`, type, signal) : storedKey;
    return {
      spec,
      credentials: { ssh_key: usesSsh ? key.privateKey : '', token, registry_logins: Object.fromEntries(logins) },
      deploy_key: usesSsh ? key.publicKey : '',
      host_key: hostKey,
      has_token: token !== '',
      registries: logins.map(([registry]) => registry).sort(),
    };
  }

  /** Without a fingerprint, the first key that the server shows is trusted, and a pinned key is never replaced. */
  async #pinHostKey(
    { stack, host_key_fingerprint }: FollowStackRequest,
    remote: GitRemote,
    pinned: string | undefined,
    signal: AbortSignal,
  ): Promise<string> {
    const expected = host_key_fingerprint.trim().replace(/^(sha256:)?(.+?)=*$/i, 'SHA256:$2');
    const matches = (key: string): boolean => expected === '' || computeKeyFingerprint(key) === expected;
    if (pinned && matches(pinned)) return pinned;
    const keys = await this.#sshKeys.scanHostKeys(remote, signal);
    const key = keys.find(matches);
    if (key !== undefined) return key;
    const found = keys.map(computeKeyFingerprint).join(', ');
    throw swarmError('GIT_HOST_KEY_DIFFERS', { host: remote.host, expected, found, stack });
  }

  get #sshKeys(): SshKeyTools {
    return must(this.#options.sshKeys, 'the programs of a host');
  }
}

function requireFollow(view: StoreView, stack: string): StackFollow {
  const follow = view.stackFollows.get(stack);
  if (!follow) throw swarmError('STACK_NOT_FOLLOWING', { stack });
  return follow;
}

function validateCredentials({ token, host_key_fingerprint }: FollowStackRequest, { protocol }: GitRemote): void {
  if (host_key_fingerprint !== '' && protocol !== 'ssh')
    throw swarmError('USAGE', { why: 'a host key is only for a repository that is reached by SSH' });
  if (/[\s\p{Cc}]/u.test(token.trim())) throw fieldError('token', '(hidden)', 'one word');
}

function applyAction(
  { view, now }: StoreMoment,
  follow: StackFollow,
  { stack, action, commit }: ControlStackFollowRequest,
  author: string,
): StackFollow {
  if (follow.pause && action !== 'pause' && action !== 'resume') throw swarmError('FOLLOW_PAUSED', { stack });
  switch (action) {
    case 'pause':
      return withPause(follow, { cause: 'request', author }, now);
    case 'resume':
      return withCheckRequest({ ...withConsentOfResume(follow), pause: null, epoch: getRecoveryEpoch(view) });
    case 'check':
      return isAttemptCurrent(view, follow)
        ? withCheckRequest(follow)
        : withRetry(view, withAttemptCancelled(follow, now));
    case 'pull':
      return withRetry(view, { ...withAttemptCancelled(follow, now), pulls_images: true });
    case 'approve':
      return withApproval(view, follow, commit.trim().toLowerCase());
    default:
      return assertNever(action);
  }
}

/** Who resumes after a change by hand has asked to undo it, so the head does not ask about an edit again. */
function withConsentOfResume(follow: StackFollow): StackFollow {
  if (follow.approval || !resumeUndoesChanges(follow)) return follow;
  return { ...follow, approval: { commit: '', error_codes: [createObjectConsent('REPLACED_EDIT', follow.id)] } };
}

/** Whether an attempt is under way, and has the values of the variables that are stored now. */
function isAttemptCurrent(view: StoreView, { id, attempt }: StackFollow): boolean {
  if (!attempt || !isAttemptInProgress(attempt)) return false;
  return readStackVariables(view, id)
    .values.values()
    .every(({ created_at }) => parseTime(created_at) <= parseTime(attempt.started_at));
}

/** The user names the commit, so that a push in the meantime does not get the consent. */
function withApproval(view: StoreView, follow: StackFollow, commit: string): StackFollow {
  const { attempt, approval } = follow;
  if (attempt?.state !== 'awaits_consent' || commit.length < 7 || !attempt.commit.id.startsWith(commit))
    throw swarmError('FOLLOW_NO_QUESTION', { stack: follow.id, commit: commit.slice(0, 64) });
  const earlier = approval?.commit === attempt.commit.id ? approval.error_codes : [];
  const answers = attempt.missing_consents.length > 0 ? attempt.missing_consents : [attempt.error_code];
  const error_codes = [...new Set([...earlier, ...answers])];
  return withRetry(view, { ...follow, approval: { commit: attempt.commit.id, error_codes } });
}

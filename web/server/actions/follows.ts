/** The web UI's actions for `swarm stack follow`. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { formatDuration } from '../../../lib/units.js';
import { computeKeyFingerprint } from '../../../model/follow/remote.js';
import { describeFollowSource, resumeUndoesChanges } from '../../../model/follow/state.js';
import { formatCommit, formatCommitId } from '../../../model/revision/commit.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import type { FollowSpecInput } from '../../../proto/gen/swarm/v1/FollowSpec.js';
import type { FollowStackRequest } from '../../../proto/gen/swarm/v1/FollowStackRequest.js';
import type { StackFollow } from '../../../proto/types.js';
import { fetchStackFollows } from '../../../client/stack/follows.js';
import type { ActionByKind, ActionPlan } from '../../protocol/actions.js';
import { nameSchema } from '../call-handler.js';
import type { WebUiCallContext } from '../context.js';
import { listMirroredStackServices } from '../stacks/services.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  createTextSchema,
  formatSwarmCommand,
  type ActionHandlers,
  type PreparedAction,
} from './action-handler.js';

/** Has custom error messages, since the default ones would quote the token. */
const tokenSchema = v.pipe(
  v.string('it must be text'),
  v.maxLength(limits.follow_settings_bytes_max, 'it is too long'),
  v.trim(),
);
/** Advice names a commit by as many digits. */
const COMMIT_ID_MIN = 7;
const textSchema = createTextSchema(limits.page_path_max);

export const followActions: ActionHandlers<'follow-stack' | 'control-follow' | 'unfollow-stack'> = {
  'follow-stack': {
    schema: v.object({
      kind: v.literal('follow-stack'),
      ...{ stack: textSchema, url: textSchema, branch: textSchema, folder: textSchema, composeFiles: textSchema },
      ...{
        buildNode: textSchema,
        webUrl: textSchema,
        isAdmin: v.boolean(),
        token: tokenSchema,
        hostFingerprint: textSchema,
      },
    }),
    prepare: prepareFollow,
  },

  'control-follow': {
    schema: v.object({
      kind: v.literal('control-follow'),
      stack: nameSchema,
      action: v.picklist(['check', 'pause', 'resume', 'approve']),
      commit: textSchema,
    }),
    async prepare({ stack, action, commit }, context) {
      const follow = await requireFollow(context, stack);
      const flags = { check: ['--now'], pause: ['--pause'], resume: ['--resume'], approve: ['--approve', commit] };
      const command = formatSwarmCommand('stack', 'follow', stack, ...flags[action]);
      if (action === 'pause' && follow.pause) return createNoOpAction(command, 'the following is paused already');
      if (action === 'resume' && !follow.pause) return createNoOpAction(command, 'the following is not paused');
      if (follow.pause && action !== 'resume') throw swarmError('FOLLOW_PAUSED', { stack });
      const { result, ...parts } = describeControl({ action, commit }, follow);
      return {
        plan: createPlan(command, [follow.spec, parts], parts),
        async run() {
          await context.cluster.controlStackFollow({ stack, action, commit }, context.call);
          return { text: result };
        },
      };
    },
  },

  'unfollow-stack': {
    schema: v.object({ kind: v.literal('unfollow-stack'), stack: nameSchema }),
    async prepare({ stack }, context) {
      const follow = await requireFollow(context, stack);
      const credentials = [
        ...(follow.deploy_key === '' ? [] : ['the deploy key']),
        ...(follow.has_token ? ['the token'] : []),
        ...follow.registries.map((registry) => `the login for ${registry}`),
      ];
      return {
        plan: createPlan(formatSwarmCommand('stack', 'follow', stack, '--stop'), follow.spec, {
          losses: credentials.length > 0 ? [`this deletes ${formatShortList(credentials)}`] : [],
          notes: [`stack ${stack} keeps running, and no longer follows ${describeFollowSource(follow)}`],
        }),
        async run() {
          await context.cluster.unfollowStack({ stack }, context.call);
          return { text: `stack ${stack} follows no branch any more` };
        },
      };
    },
  },
};

async function requireFollow(context: WebUiCallContext, stack: string): Promise<StackFollow> {
  const [follow] = await fetchStackFollows(context, stack);
  if (!follow) throw swarmError('STACK_NOT_FOLLOWING', { stack });
  return follow;
}

async function prepareFollow(action: ActionByKind<'follow-stack'>, context: WebUiCallContext): Promise<PreparedAction> {
  const { cluster, call, mirror } = context;
  const { stack } = action;
  const stored = (await fetchStackFollows(context, stack)).find(({ id }) => id === stack);
  const request = buildFollowRequest(action, stored);
  const [planned] = await Promise.all([
    cluster.followStack({ ...request, dry_run: true }, call).then(makeStackFollow),
    mirror.waitUntilLoaded(call.signal),
  ]);
  const { spec, host_key } = planned;
  const fingerprint = host_key && computeKeyFingerprint(host_key);
  const isDeployed = !stored && listMirroredStackServices(stack, mirror.state).length > 0;
  const needsKey = host_key !== '' && planned.deploy_key === '';
  const serverKeyNote = `the server has the host key ${fingerprint}, which will be pinned. Compare it with what your provider publishes`;
  return {
    plan: createPlan(formatFollowCommand(planned, request), [spec, host_key, stored?.spec, isDeployed], {
      losses: [
        ...(isDeployed ? [`the branch replaces what stack ${stack} runs now`] : []),
        ...(stored && describeFollowSource(stored) !== describeFollowSource(planned)
          ? [`stack ${stack} follows ${describeFollowSource(stored)} now. This replaces that`]
          : []),
      ],
      changes: [
        createChange(stored ? 'update' : 'create', 'stack', stack, { why: `follows ${describeFollowSource(planned)}` }),
      ],
      notes: [
        ...(host_key !== '' && host_key !== stored?.host_key ? [serverKeyNote] : []),
        ...(needsKey ? ['next, you get a deploy key to add to the repository'] : []),
        stored?.pause ? 'the following stays paused' : 'the newest commit is deployed, and then each later one',
      ],
      warnings: spec.role === 'admin' ? ['whoever can push to this branch is root on every node'] : [],
    }),
    async run() {
      await cluster.followStack({ ...request, host_key_fingerprint: fingerprint }, call);
      return { text: `stack ${stack} follows branch ${spec.branch}` };
    },
  };
}

/** The form keeps the fields of both protocols, so those of the other one are dropped. */
function buildFollowRequest(action: ActionByKind<'follow-stack'>, stored: StackFollow | undefined): FollowStackRequest {
  const { stack, url, branch, folder, composeFiles, buildNode, isAdmin } = action;
  const usesSsh = !/^https:/i.test(url);
  const spec: FollowSpecInput = {
    ...stored?.spec,
    ...{ url, branch, folder, build_node: buildNode },
    compose_files: composeFiles.split(',').flatMap((path) => path.trim() || []),
    role: isAdmin ? 'admin' : 'deploy',
    ...(isAdmin && { shared: [] }),
    web_url: usesSsh ? action.webUrl : '',
  };
  return {
    stack,
    spec: makeStackFollow({ spec }).spec,
    token: action.token,
    host_key_fingerprint: usesSsh ? action.hostFingerprint : '',
    registry_logins: {},
    dry_run: false,
  };
}

function formatFollowCommand({ id, spec, host_key }: StackFollow, { token }: FollowStackRequest): string {
  const repeat = (flag: string, values: readonly string[]): string[] =>
    values.flatMap((value) => (value === '' ? [] : [flag, value]));
  const flags = [
    ...repeat('--branch', [spec.branch]),
    ...repeat('--folder', [spec.folder]),
    ...repeat('-c', spec.compose_files),
    ...repeat('--env-file', spec.env_files),
    ...repeat('--profile', spec.profiles),
    ...repeat('--share', spec.shared),
    ...repeat('--build-node', [spec.build_node]),
    ...(spec.interval === 0 ? [] : ['--interval', formatDuration(spec.interval)]),
    ...repeat('--web-url', [spec.web_url]),
    ...(spec.ca_certificate === '' ? [] : ['--ca-file', 'FILE']),
    ...(spec.role === 'admin' ? ['--role', 'admin'] : []),
    ...(token === '' ? [] : ['--token-file', '-']),
    ...(host_key === '' ? [] : ['--host-key', computeKeyFingerprint(host_key)]),
  ];
  return formatSwarmCommand('stack', 'follow', id, spec.url, ...flags);
}

/** `result` is the message after the action has run. */
function describeControl(
  { action, commit }: Pick<ActionByKind<'control-follow'>, 'action' | 'commit'>,
  follow: StackFollow,
): Partial<Pick<ActionPlan, 'losses' | 'downtimes' | 'notes' | 'nameToConfirm' | 'output'>> & { result: string } {
  const { id: stack, attempt, spec } = follow;
  switch (action) {
    case 'check':
      return {
        notes: [
          `the leader fetches branch ${spec.branch} now, and deploys its newest commit, even if that has failed before`,
        ],
        result: `branch ${spec.branch} is being checked`,
      };
    case 'pause':
      return { notes: ['no commit is deployed until you resume the following'], result: 'the following is paused' };
    case 'resume': {
      const undone = [`this undoes what was changed by hand in stack ${stack}`];
      return {
        losses: resumeUndoesChanges(follow) ? undone : [],
        notes: [`stack ${stack} gets the newest commit of branch ${spec.branch}`],
        result: `stack ${stack} follows branch ${spec.branch} again`,
      };
    }
    case 'approve':
      if (attempt?.state !== 'awaits_consent' || commit.length < COMMIT_ID_MIN || !attempt.commit.id.startsWith(commit))
        throw swarmError('FOLLOW_NO_QUESTION', { stack, commit });
      return {
        losses: [attempt.message],
        nameToConfirm: stack,
        downtimes: attempt.downtimes,
        output: attempt.plan,
        notes: [`your consent holds only for commit ${formatCommit(attempt.commit)}`],
        result: `commit ${formatCommitId(attempt.commit)} is being deployed`,
      };
  }
}

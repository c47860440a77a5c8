/**
 * Handles the web UI's stack calls. They return what `swarm stack ls`, `history` and `diff` show, and a stack's
 * services in tiers by their start order. `mirror` is the server's cache of the cluster state. A live query sends its
 * result again when it changes. `view` is the role that a call needs.
 */
import * as v from 'valibot';
import { nextTurn } from '../../../lib/clock.js';
import { HIDDEN } from '../../../lib/hidden.js';
import { maskDifferences } from '../../../model/access/passwords.js';
import { describeShare, getStoredShares } from '../../../model/access/shares.js';
import { isEngineNetwork, listClusterNetworks } from '../../../model/network/needs.js';
import { groupIntoTiers } from '../../../model/stack/dependency-order.js';
import { computeVariableUsage } from '../../../model/variables/usage.js';
import { listNamedVolumeSources, findUntrackedReason } from '../../../model/volume/policy.js';
import type { Service } from '../../../proto/types.js';
import { fetchRequiredRevisions, fetchStackHistory, getRevisionByNumber } from '../../../client/history.js';
import { fetchStoredVariables } from '../../../client/stack/variables.js';
import { diffWithPreviousRevision, compareStacks, type ServiceDiff } from '../../../stackfiles/plan/compare.js';
import { canDeployStack } from '../../protocol/roles.js';
import type { StackMemberSummary, StackServiceChange, StackCalls } from '../../protocol/stacks.js';
import { hideDifferenceValues } from '../../../model/access/visible-keys.js';
import { listNetworks } from '../networks.js';
import { defineLiveQuery, nameSchema, emptySchema, defineQuery, type CallHandlerMap } from '../call-handler.js';
import { toStackRevisionSummary, streamDeployProgress } from './progress.js';
import { fetchStackSecrets } from './secrets.js';
import { listMirroredStackServices, getStackName } from './services.js';

const revisionSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const WITHOUT_SERVICES = { withServices: false };

export const stackHandlers: CallHandlerMap<StackCalls> = {
  'stacks.last': defineLiveQuery(
    'view',
    emptySchema,
    async (_, context) => {
      const stacks = new Set([...context.mirror.state.services.values()].flatMap((entry) => getStackName(entry) ?? []));
      const histories = await Promise.all(
        [...stacks].map((stack) => fetchStackHistory(context, stack, WITHOUT_SERVICES)),
      );
      return histories.flatMap(({ revisions }) =>
        revisions.slice(-1).map((last) => ({ stack: last.stack, ...toStackRevisionSummary(last) })),
      );
    },
    { minMs: 2_000, maxMs: 5_000 },
  ),
  'stacks.removed': defineLiveQuery(
    'view',
    emptySchema,
    async (_, context) =>
      (await context.cluster.listRemovedStacks({}, context.call)).stacks.map(({ name, hours_left }) => ({
        name,
        hoursLeft: hours_left,
      })),
    { minMs: 2_000, maxMs: 5_000 },
  ),
  'stack.tiers': defineLiveQuery('view', v.object({ stack: nameSchema }), ({ stack }, { mirror }) =>
    groupIntoTiers(listMirroredStackServices(stack, mirror.state)).map((tier) => tier.map(toStackMember)),
  ),
  'stack.variables': defineLiveQuery(
    'view',
    v.object({ stack: nameSchema }),
    async ({ stack }, context) => {
      const { variables } = await fetchStoredVariables(context, stack);
      const services = listMirroredStackServices(stack, context.mirror.state);
      const canSeeValues = canDeployStack(context.user, stack);
      return variables.map((entry) =>
        computeVariableUsage(canSeeValues ? entry : { ...entry, value: HIDDEN }, services),
      );
    },
    { minMs: 500, maxMs: 2_000 },
  ),
  'stack.secrets': defineLiveQuery('view', v.object({ stack: nameSchema }), fetchStackSecrets, {
    minMs: 2_000,
    maxMs: 10_000,
  }),
  'stack.shares': defineLiveQuery(
    'view',
    v.object({ stack: nameSchema }),
    async ({ stack }, { cluster, call }) =>
      getStoredShares(await cluster.getCluster({}, call), stack).map(describeShare),
    { minMs: 2_000, maxMs: 10_000 },
  ),
  'stack.revisions': defineLiveQuery(
    'view',
    v.object({ stack: nameSchema }),
    async ({ stack }, context) => {
      const { revisions } = await fetchStackHistory(context, stack, WITHOUT_SERVICES);
      return { revisions: revisions.map(toStackRevisionSummary).reverse() };
    },
    { minMs: 300, maxMs: 1_000 },
  ),
  'stack.changes': defineQuery(
    'view',
    v.object({ stack: nameSchema, last: revisionSchema }),
    async ({ stack, last }, context) => {
      const { revisions } = await fetchStackHistory(context, stack);
      const result = [];
      for (const revision of revisions.filter((entry) => entry.number <= last)) {
        const changes = diffWithPreviousRevision(revision, revisions)?.flatMap(toServiceChanges);
        if (changes) result.push({ number: revision.number, changes });
        await nextTurn(); // comparing two large stacks takes a while
      }
      return result;
    },
  ),
  'stack.diff': defineQuery(
    'view',
    v.object({ stack: nameSchema, from: revisionSchema, to: v.nullable(revisionSchema) }),
    async ({ stack, from, to }, context) => {
      const { mirror, user, call } = context;
      const [revisions, networks] = await Promise.all([
        fetchRequiredRevisions(context, stack),
        listNetworks(context),
        mirror.waitUntilLoaded(call.signal),
      ]);
      /** In a diff, revision 0 stands for an empty stack, and a `to` of null for the current services. */
      const getRevisionSpecs = (revisionNumber: number) =>
        revisionNumber === 0 ? [] : getRevisionByNumber(revisions, stack, revisionNumber).services;
      const next =
        to === null ? listMirroredStackServices(stack, mirror.state).map(({ spec }) => spec) : getRevisionSpecs(to);
      return compareStacks(getRevisionSpecs(from), next, networks).flatMap((diff) =>
        toServiceChanges(diff).map((change) => ({
          ...change,
          differences: maskDifferences(hideDifferenceValues(user.role, diff.differences)),
        })),
      );
    },
  ),
  'stack.progress': {
    role: 'view',
    request: v.object({ stack: nameSchema, revision: revisionSchema }),
    serve: streamDeployProgress,
  },
};

const toServiceChanges = ({ action: verb, name: service }: ServiceDiff): StackServiceChange[] =>
  verb === 'unchanged' ? [] : [{ verb, name: service }];

/**
 * A volume `isTracked` if the managers record, under this name, which node has its data. They do not if the name is a
 * template. `engineNetworks` are local to an engine, such as "host".
 */
function toStackMember({ spec }: Service): StackMemberSummary {
  const { networks, container_spec: container } = spec.task_template;
  return {
    name: spec.name,
    waitsFor: spec.depends_on.map(({ service, condition }) => ({ service, condition })),
    networks: listClusterNetworks({ networks }).map(({ target }) => target),
    engineNetworks: networks.map(({ target }) => target).filter(isEngineNetwork),
    volumes: listNamedVolumeSources(spec.task_template).map((source) => ({
      name: source,
      isTracked: !source.includes('{{') && findUntrackedReason(spec, source) === undefined,
    })),
    secrets: [...new Set(container.secrets.map(({ secret_name }) => secret_name))],
    configs: [...new Set(container.configs.map(({ config_name }) => config_name))],
  };
}

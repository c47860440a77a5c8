/**
 * Handles the web UI's stack calls. They return what `swarm stack ls`, `history` and `diff` show, and the dependencies
 * between a stack's services.
 */
import * as v from 'valibot';
import { nextTurn } from '../../../lib/clock.js';
import { maskedDifferences } from '../../../model/access/passwords.js';
import { isEngineNetwork, storedNetworks } from '../../../model/network/needs.js';
import { inTiers } from '../../../model/stack/dependency-order.js';
import { standingOfVariable } from '../../../model/variables/standing.js';
import { namedVolumes, whyUntracked } from '../../../model/volume/policy.js';
import type { Service } from '../../../proto/types.js';
import { keptRevisions, readHistory, revisionNumbered } from '../../../stackfiles/deploy/history.js';
import { readStoredVariables } from '../../../stackfiles/deploy/variables.js';
import { changesOfRevision, compareStacks, type ServiceDiff } from '../../../stackfiles/plan/compare.js';
import { mayAct } from '../../protocol/roles.js';
import type { Member, ServiceChange, StackCalls } from '../../protocol/stacks.js';
import { differencesFor, HIDDEN } from '../../../model/access/open-keys.js';
import { listNetworks } from '../networks.js';
import { live, name, nothing, query, type Rows } from '../row.js';
import { revisionOf, sendProgress } from './progress.js';
import { servicesOf, stackOf } from './services.js';

const number = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const SUMMARIES = { withServices: false };

export const stackRows: Rows<StackCalls> = {
  'stacks.last': live(
    'view',
    nothing,
    async (_, context) => {
      const stacks = new Set([...context.mirror.state.services.values()].flatMap((one) => stackOf(one) ?? []));
      const histories = await Promise.all([...stacks].map((stack) => readHistory(context, stack, SUMMARIES)));
      return histories.flatMap(({ revisions }) =>
        revisions.slice(-1).map((last) => ({ stack: last.stack, ...revisionOf(last) })),
      );
    },
    { least: 2_000, most: 5_000 },
  ),
  'stack.tiers': live('view', v.object({ stack: name }), ({ stack }, { mirror }) =>
    inTiers(servicesOf(stack, mirror.state)).map((tier) => tier.map(memberOf)),
  ),
  'stack.variables': live(
    'view',
    v.object({ stack: name }),
    async ({ stack }, context) => {
      const { variables } = await readStoredVariables(context, stack);
      const services = servicesOf(stack, context.mirror.state);
      const isOpen = mayAct(context.user, { kind: 'remove-variable', stack, name: '' }, () => stack);
      return variables.map((one) => standingOfVariable(isOpen ? one : { ...one, value: HIDDEN }, services));
    },
    { least: 500, most: 2_000 },
  ),
  'stack.revisions': live(
    'view',
    v.object({ stack: name }),
    async ({ stack }, context) => {
      const { revisions, unavailable = '' } = await readHistory(context, stack, SUMMARIES);
      return { revisions: revisions.map(revisionOf).reverse(), unavailable };
    },
    { least: 300, most: 1_000 },
  ),
  'stack.changes': query('view', v.object({ stack: name, last: number }), async ({ stack, last }, context) => {
    const { revisions } = await readHistory(context, stack);
    const answer = [];
    for (const revision of revisions.filter((one) => one.number <= last)) {
      const changes = changesOfRevision(revision, revisions)?.flatMap(changeOf);
      if (changes) answer.push({ number: revision.number, changes });
      await nextTurn(); // comparing two large stacks takes a while
    }
    return answer;
  }),
  'stack.diff': query(
    'view',
    v.object({ stack: name, from: number, to: v.nullable(number) }),
    async ({ stack, from, to }, context) => {
      const { mirror, user, call } = context;
      const [revisions, networks] = await Promise.all([
        keptRevisions(context, stack),
        listNetworks(context),
        mirror.loaded(call.signal),
      ]);
      const specsOf = (wanted: number) => (wanted === 0 ? [] : revisionNumbered(revisions, stack, wanted).services);
      const next = to === null ? servicesOf(stack, mirror.state).map(({ spec }) => spec) : specsOf(to);
      return compareStacks(specsOf(from), next, networks).flatMap((diff) =>
        changeOf(diff).map((change) => ({
          ...change,
          differences: maskedDifferences(differencesFor(user.role, diff.differences)),
        })),
      );
    },
  ),
  'stack.progress': { role: 'view', request: v.object({ stack: name, revision: number }), serve: sendProgress },
};

const changeOf = ({ action: verb, name: service }: ServiceDiff): ServiceChange[] =>
  verb === 'unchanged' ? [] : [{ verb, name: service }];

function memberOf({ spec }: Service): Member {
  const { networks, container_spec: container } = spec.task_template;
  return {
    name: spec.name,
    waitsFor: spec.depends_on.map(({ service, condition }) => ({ service, condition })),
    networks: storedNetworks({ networks }).map(({ target }) => target),
    engineNetworks: networks.map(({ target }) => target).filter(isEngineNetwork),
    volumes: namedVolumes(spec.task_template).map((source) => ({
      name: source,
      isTracked: !source.includes('{{') && whyUntracked(spec, source) === undefined,
    })),
    secrets: [...new Set(container.secrets.map(({ secret_name }) => secret_name))],
    configs: [...new Set(container.configs.map(({ config_name }) => config_name))],
  };
}

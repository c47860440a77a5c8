/** The web UI's actions for `swarm stack stop`, `start` and `rm`, and for `swarm route maintenance` on a stack's hosts. */
import * as v from 'valibot';
import { fetchStackHistory } from '../../../client/history.js';
import { fetchStackFollows } from '../../../client/stack/follows.js';
import { listStackObjects, removeStackObjects } from '../../../client/stack/remove.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { formatPausedUpdates } from '../../../model/convergence/paused.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { getMaintenanceHosts, renderMaintenancePage } from '../../../model/route/maintenance.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import type { Service } from '../../../proto/types.js';
import { nameSchema } from '../call-handler.js';
import type { WebUiCallContext } from '../context.js';
import { getStackName } from '../stacks/services.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  createTextSchema,
  formatSwarmCommand,
  type ActionHandlers,
} from './action-handler.js';

export const stackActions: ActionHandlers<'stop-stack' | 'start-stack' | 'remove-stack' | 'set-maintenance'> = {
  'stop-stack': {
    schema: v.object({ kind: v.literal('stop-stack'), stack: nameSchema }),
    async prepare({ stack }, context) {
      const command = formatSwarmCommand('stack', 'stop', stack);
      const running = (await requireStackObjects(context, stack)).services.filter(({ stopped }) => !stopped);
      if (running.length === 0) return createNoOpAction(command, `stack ${stack} is stopped already`);
      const [follow] = await fetchStackFollows(context, stack);
      const pause = follow && !follow.pause ? [`no commit of branch ${follow.spec.branch} is deployed until then`] : [];
      return {
        plan: createPlan(command, listIds(running), {
          downtimes: [`${describeOutage(stack, running)} until you start it again`, ...pause],
          changes: running.map(({ spec }) => createChange('update', 'service', spec.name, { why: 'stops' })),
          notes: ['volumes and settings stay. A deploy of a stopped stack stores its changes, and starts nothing'],
        }),
        async run() {
          await context.cluster.setStopped({ refs: listIds(running), stopped: true }, context.call);
          return { text: `stack ${stack} is being stopped` };
        },
      };
    },
  },

  'start-stack': {
    schema: v.object({ kind: v.literal('start-stack'), stack: nameSchema }),
    async prepare({ stack }, context) {
      const command = formatSwarmCommand('stack', 'start', stack);
      const stopped = (await requireStackObjects(context, stack)).services.filter((each) => each.stopped).reverse();
      if (stopped.length === 0) return createNoOpAction(command, `no service of stack ${stack} is stopped`);
      return {
        plan: createPlan(command, listIds(stopped), {
          changes: stopped.map(({ spec }) => createChange('update', 'service', spec.name, { why: 'starts' })),
          notes: ['Each service starts after those that it depends on. A job that has completed does not run again'],
          warnings: formatPausedUpdates(stopped),
        }),
        async run() {
          await context.cluster.setStopped({ refs: listIds(stopped), stopped: false }, context.call);
          return { text: `stack ${stack} is being started` };
        },
      };
    },
  },

  'remove-stack': {
    schema: v.object({ kind: v.literal('remove-stack'), stack: nameSchema }),
    async prepare({ stack }, context) {
      const objects = await requireStackObjects(context, stack);
      const { services, resources } = objects;
      const running = services.filter(({ stopped }) => !stopped);
      return {
        plan: createPlan(formatSwarmCommand('stack', 'rm', stack), [listIds(services), listIds(resources)], {
          losses: await describeRemovalLosses(context, stack),
          downtimes: running.length > 0 ? [`${describeOutage(stack, running)} until a deploy or a rollback`] : [],
          nameToConfirm: stack,
          changes: [
            ...services.map(({ spec }) => createChange('remove', 'service', spec.name)),
            ...resources.map(({ kind, name }) => createChange('remove', kind, name)),
          ],
          notes: ['Named volumes, stored variables and backups stay'],
        }),
        async run() {
          const failures: string[] = [];
          const outcome = await removeStackObjects(context, objects, [], (progress) => {
            if (progress.type === 'failed') failures.push(progress.why);
          });
          if (outcome !== 'done') throw swarmError('PAGE_REMOVAL_INCOMPLETE', { stack, why: failures.join('. ') });
          return { text: `stack ${stack} is removed` };
        },
      };
    },
  },

  'set-maintenance': {
    schema: v.object({
      kind: v.literal('set-maintenance'),
      stack: nameSchema,
      on: v.boolean(),
      message: createTextSchema(1_000),
    }),
    async prepare({ stack, on, message }, context) {
      const { cluster, call, mirror } = context;
      const [{ services }, clusterObject] = await Promise.all([
        requireStackObjects(context, stack),
        cluster.getCluster({}, call),
        mirror.waitUntilLoaded(call.signal),
      ]);
      const hosts = listHosts(services).filter((host) => getMaintenanceHosts(clusterObject).has(host) !== on);
      const state = on ? 'on' : 'off';
      if (hosts.length === 0)
        return createNoOpAction('', `stack ${stack} has no site whose maintenance can be turned ${state}`);
      const flags = on && message !== '' ? ['--message', message] : [];
      const sharers = [...mirror.state.services.values()]
        .filter(
          (service) => getStackName(service) !== stack && listHosts([service]).some((host) => hosts.includes(host)),
        )
        .map(({ spec }) => spec.name);
      return {
        plan: createPlan(formatSwarmCommand('route', 'maintenance', state, ...flags, ...hosts), hosts, {
          downtimes: on
            ? [`Downtime: visitors of ${formatShortList(hosts)} get the maintenance page until you turn it off`]
            : [],
          changes: hosts.map((host) => createChange('update', 'site', host, { why: `maintenance ${state}` })),
          notes: on ? ['the tasks keep running, and no alert or rollback follows'] : [],
          warnings:
            sharers.length > 0 ? [`this also applies to the routes of ${formatShortList(sharers)} on these hosts`] : [],
        }),
        async run() {
          const page = on && message !== '' ? renderMaintenancePage(message) : '';
          await cluster.setMaintenance({ hosts, on, page }, call);
          return { text: `the maintenance page of stack ${stack} is ${state}` };
        },
      };
    },
  },
};

async function requireStackObjects(context: WebUiCallContext, stack: string): ReturnType<typeof listStackObjects> {
  const objects = await listStackObjects(context, stack);
  if (objects.services.length + objects.resources.length > 0) return objects;
  throw swarmError('USAGE', { why: `nothing found in stack: ${stack}` });
}

const listIds = (objects: readonly { id: string }[]): string[] => objects.map(({ id }) => id);

const listHosts = (services: readonly Service[]): string[] =>
  [...new Set(services.flatMap(getServedRoutes).map(({ host }) => host))].sort();

function describeOutage(stack: string, services: readonly Service[]): string {
  const hosts = listHosts(services);
  return `Downtime: stack ${stack}${hosts.length > 0 ? `, with ${formatShortList(hosts)},` : ''} is down`;
}

async function describeRemovalLosses(context: WebUiCallContext, stack: string): Promise<string[]> {
  const { revisions } = await fetchStackHistory(context, stack, { withServices: false });
  const undo = `For ${limits.removal_kept_hours} hours, a rollback brings them back`;
  return [
    `this deletes the services, secrets, configs and networks of ${stack}. ${undo}`,
    'Data that tasks have written outside of named volumes and host folders is lost',
    ...(findDeploySources(revisions)?.is_from_web_ui
      ? ['its files were last edited here, so no checkout may have them']
      : []),
  ];
}

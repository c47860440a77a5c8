/**
 * `swarm node update`: changes a node's availability, labels or role. For a drain, it can also move the node's local
 * volumes to other nodes, and wait until all tasks have left.
 *
 * `former_manager` marks a node that was a manager until the cluster was rebuilt without it. Setting a role explicitly
 * clears that mark.
 */
import type { Nanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { makeVolumesLeftError, drainWithMoves } from '../../../model/volume/drain-moves.js';
import type { Node, NodeSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { addFlags, applyFlags, listFlag, textFlag, type FlagDefinition } from '../../flags/define.js';
import { parsePairs } from '../../flags/pairs.js';
import { parseDuration, parseChoice } from '../../flags/units.js';
import { runAndReportDisruptions } from '../disruptions.js';
import type { AddCommand } from '../shared.js';
import {
  addDrainOptions,
  applyDrainFlags,
  isForcingDrain,
  waitForDrain,
  waitForMovingTasks,
  fetchRemainingTasks,
  type DrainFlags,
} from './drain.js';
import { waitForVolumeMoves, warnAboutMoves } from './move-volumes.js';
import { addForceOption, addRoleOptions, waitForRoleChange, updateNode, type RoleChangeFlags } from './role.js';
import { findNode } from './self.js';

const flags: readonly FlagDefinition<NodeSpec>[] = [
  textFlag('--availability <string>', 'Availability of the node ("active", "pause", "drain")', (spec, value, flag) => {
    spec.availability = parseChoice(flag, value, ['active', 'pause', 'drain']);
  }),
  textFlag(
    '--down-after <duration>',
    'How long the node may be unreachable before its tasks move (at most 1h; 0 = as the swarm)',
    (spec, value, flag) => {
      spec.down_after = parseDuration(flag, value);
    },
  ),
  listFlag('--label-rm <key>', 'Remove a node label if it exists', (spec, keys) => {
    for (const key of keys) {
      if (!Object.hasOwn(spec.labels, key))
        throw swarmError('USAGE', { why: `key ${key} doesn't exist in node's labels` });
      delete spec.labels[key];
    }
  }),
  listFlag('--label-add <key=value>', 'Add or update a node label ("key=value")', (spec, values, flag) => {
    Object.assign(spec.labels, parsePairs(flag, values));
  }),
  textFlag('--role <string>', 'Role of the node ("worker", "manager")', (spec, value, flag) => {
    spec.role = parseChoice(flag, value, ['worker', 'manager']);
    spec.former_manager = false;
  }),
];

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<node>', '"self", host name, id or the beginning of an id')
    .addHelpText(
      'after',
      '\nExamples:\n  swarm node update --availability drain --wait --deadline 10m host-2\n  swarm node update --availability drain --move-volumes --wait host-2\n  swarm node update --label-add zone=a host-1\n  swarm node update --down-after 1m home-1',
    );
  addDrainOptions(addRoleOptions(addForceOption(addFlags(command, flags)))).action(
    app.action<RoleChangeFlags & DrainFlags & { availability?: string }>(async ([ref = ''], options) => {
      let node = await findNode(app, ref);
      if ((options.availability ?? 'drain') === 'drain' && !options.detach && isForcingDrain(node, options)) {
        if (!(await waitForMovingTasks(app, node))) {
          app.io.err('The deadline was not set.\n');
          return exitCodes.interrupted;
        }
        node = await app.cluster.getNode({ ref: node.id });
      }
      const spec = structuredClone(node.spec);
      applyFlags(command, flags, spec);
      const drainTime = applyDrainFlags(spec, options, options.availability !== undefined, app.io.clock.now());
      const scope = options.wait || options.moveVolumes ? { node_ids: [node.id] } : {};
      return runAndReportDisruptions(app, scope, options, () =>
        applyAndWait(app, { ref, node, spec, drainTime }, options),
      );
    }),
  );
};

async function applyAndWait(
  app: App,
  { ref, node, spec, drainTime }: { ref: string; node: Node; spec: NodeSpec; drainTime: Nanos | undefined },
  options: RoleChangeFlags & DrainFlags,
): Promise<ExitCode> {
  const initialTasks = options.wait ? await fetchRemainingTasks(app, node.id) : [];
  const update = (): Promise<void> => updateNode(app, node, spec, { ...options, drainTime });
  if (options.moveVolumes) await warnAboutMoves(app, node);
  /**
   * With --move-volumes, `drainWithMoves` runs `update` and starts the moves. It returns a plan with the started
   * `moves` and the `unmovable` volumes. A move's `answer` is the volume's record, as the managers have returned
   * it. Without the flag, there is no plan.
   */
  const volumeMovePlan = options.moveVolumes
    ? await drainWithMoves(createClusterContext(app), node, update)
    : void (await update());
  const moves = (volumeMovePlan?.moves ?? []).map(({ answer, ref }) => ({ volume: answer, ref }));
  app.io.out(`${ref}\n`);
  const moveCode = await waitForVolumeMoves(app, ref, moves, options);
  if (moveCode !== exitCodes.done) return moveCode;
  const roleCode =
    spec.role === node.spec.role
      ? exitCodes.done
      : await waitForRoleChange(app, { ...options, ref, id: node.id, role: spec.role });
  const code =
    options.wait && roleCode === exitCodes.done
      ? await waitForDrain(app, { ref, id: node.id, drainTime, initialTasks })
      : roleCode;
  // Fail if volumes stay behind, so that a script does not go on to remove a host that still has data.
  if (code === exitCodes.done && volumeMovePlan?.unmovable.length) throw makeVolumesLeftError(node, volumeMovePlan);
  return code;
}

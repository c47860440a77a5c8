import { swarmError } from '../../../lib/errors.js';
import { makeVolumesLeftError, withMoves } from '../../../model/volume/drain-moves.js';
import type { NodeSpec } from '../../../proto/types.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes } from '../../exit-codes.js';
import { addFlags, applyFlags, list, text, type Flag } from '../../flags/define.js';
import { parsePairs } from '../../flags/pairs.js';
import { parseDuration, parseWord } from '../../flags/units.js';
import type { AddCommand } from '../shared.js';
import { addDrainOptions, applyDrain, awaitDrain, tasksLeftOn, type DrainOptions } from './drain.js';
import { followMoves, warnOfMoves } from './move-volumes.js';
import { addForceOption, addRoleOptions, awaitRole, updateNode, type RoleOptions } from './role.js';
import { findNode } from './self.js';

const flags: readonly Flag<NodeSpec>[] = [
  text('--availability <string>', 'Availability of the node ("active", "pause", "drain")', (spec, value, flag) => {
    spec.availability = parseWord(flag, value, ['active', 'pause', 'drain']);
  }),
  text(
    '--down-after <duration>',
    'How long the node may be unreachable before its tasks move (at most 1h; 0 = as other nodes)',
    (spec, value, flag) => {
      spec.down_after = parseDuration(flag, value);
    },
  ),
  list('--label-rm <key>', 'Remove a node label if it exists', (spec, keys) => {
    for (const key of keys) {
      if (!Object.hasOwn(spec.labels, key))
        throw swarmError('USAGE', { why: `key ${key} doesn't exist in node's labels` });
      delete spec.labels[key];
    }
  }),
  list('--label-add <key=value>', 'Add or update a node label ("key=value")', (spec, values, flag) => {
    Object.assign(spec.labels, parsePairs(flag, values));
  }),
  text('--role <string>', 'Role of the node ("worker", "manager")', (spec, value, flag) => {
    spec.role = parseWord(flag, value, ['worker', 'manager']);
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
    app.action<RoleOptions & DrainOptions & { availability?: string }>(async ([ref = ''], options) => {
      const node = await findNode(app, ref);
      const spec = structuredClone(node.spec);
      applyFlags(command, flags, spec);
      const drainTime = applyDrain(spec, options, options.availability !== undefined, app.io.clock.now());
      const before = options.wait ? await tasksLeftOn(app, node.id) : [];
      const update = (): Promise<void> => updateNode(app, node, spec, { ...options, drainTime });
      if (options.moveVolumes) await warnOfMoves(app, node);
      const plan = options.moveVolumes ? await withMoves(contextOf(app), node, update) : void (await update());
      const moves = (plan?.moves ?? []).map(({ answer, ref }) => ({ volume: answer, ref }));
      app.io.out(`${ref}\n`);
      const moved = await followMoves(app, ref, moves, options);
      if (moved !== exitCodes.done) return moved;
      const roleTaken =
        spec.role === node.spec.role
          ? exitCodes.done
          : await awaitRole(app, { ...options, ref, id: node.id, role: spec.role });
      const code =
        options.wait && roleTaken === exitCodes.done
          ? await awaitDrain(app, { ref, id: node.id, time: drainTime, before })
          : roleTaken;
      // Fail if volumes stay behind, so that a script does not go on to remove a host that still has data.
      if (code === exitCodes.done && plan?.staying.length) throw makeVolumesLeftError(node, plan);
      return code;
    }),
  );
};

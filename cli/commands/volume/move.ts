/**
 * `swarm volume move`: has the leader move a local volume and its tasks to another node, and follows the progress. In
 * the help text, a "clustered store" is a replicated database that needs a quorum of its members, such as etcd, and
 * `x-standby` is the stack file's key that gives a PostgreSQL service a standby server on another node.
 */
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import { fetchMoveWarnings } from '../../../model/warnings/volume-move.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes } from '../../exit-codes.js';
import { parseDuration } from '../../flags/units.js';
import { renderMovePreview } from '../../render/previews.js';
import { announceDowntimes } from '../downtime.js';
import { findNode } from '../node/self.js';
import type { AddCommand } from '../shared.js';
import { addFollowOptions, followVolumeOperation, showPreview, type FollowFlags } from './follow.js';
import { createWarning } from '../../../model/warnings/warning.js';

/** Adds the command. The error MOVE_NEEDLESS means that the volume is already on that node, which counts as success. */
export const addVolumeMove: AddCommand = (command, app) => {
  command
    .argument('<volume>', 'its name, or NODE:VOLUME if several nodes have separate data under that name')
    .argument('[node]', 'the new node (default: the one with the fewest tasks on which its services can run)')
    .option(
      '--max-pause <duration>',
      'Give up rather than stop the tasks for longer (default: their grace period plus 4 times the estimate, or plus 1m if that is more)',
    )
    .option('--force', 'Stop a member of a clustered store even while another one is down or not ready')
    .addHelpText(
      'after',
      `
Copies the data while its tasks run, stops them for a last pass, and starts them on the new node. Other volumes of
these tasks move too. After a failure, the tasks run where they were. The old copy stays until "swarm volume rm".

A database with x-standby whose standby is in sync switches over to it: nothing is copied, and no commit is lost.
For that, name no node, or the standby's.

Example:
  swarm volume move shop_db host-2`,
    );
  addFollowOptions(command, app).action(
    app.action<FollowFlags & { maxPause?: string; force?: boolean }>(async ([ref = '', node], flags) => {
      const max_pause = flags.maxPause === undefined ? 0 : parseDuration('--max-pause', flags.maxPause);
      if (flags.maxPause !== undefined && max_pause <= 0)
        throw swarmError('USAGE', { why: '--max-pause must be longer than 0, since the last pass stops the tasks' });
      if (node === '') throw swarmError('USAGE', { why: 'the name of the node is empty' });
      const nodeId = node === undefined ? '' : (await findNode(app, node)).id;
      /** An empty `node` lets the managers choose the destination, and a `max_pause` of 0 means the default limit. */
      const request = { ref, node: nodeId, max_pause, ...(flags.force && { force: true }) };
      app.result.add({ volume: ref, ...(flags.dryRun && { status: 'planned' }) });
      try {
        if (flags.dryRun) {
          const preview = await app.cluster.previewMove(request);
          const { to_node, volumes, tasks, warnings } = preview;
          announceDowntimes(app, preview.downtimes);
          app.warn(warnings.map((text) => createWarning('move_preview_effect', text)));
          return showPreview(app, renderMovePreview(preview), { node: to_node, volumes, tasks });
        }
        announceDowntimes(app, await awaitDowntimes(app.cluster.previewMove(request)));
        const effects = await fetchMoveWarnings(createClusterContext(app), [request]);
        app.warn(effects.map((text) => createWarning('move_effect', text)));
        const volume = await app.cluster.moveVolume(request);
        return await followVolumeOperation(app, { volume, ref }, flags);
      } catch (error) {
        if (!hasCode(error, 'MOVE_NEEDLESS')) throw error;
        app.result.add({ operation: null, message: getErrorMessage(error) });
        app.io.err(`Nothing to do: ${getErrorMessage(error)}.\n`);
        return exitCodes.done;
      }
    }),
  );
};

/**
 * `swarm node clear-logs`: frees disk space by emptying the engine's log files of the tasks on one node. The node's own
 * log archive, which serves log searches, is not affected.
 */
import { CLEAR_LOGS_PATH, type ClearedLogs } from '../../../engine/log-files.js';
import { swarmError } from '../../../lib/errors.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { toNodeTarget } from '../../containers/node-engines.js';
import { exitCodes } from '../../exit-codes.js';
import { createAliasOption, createYesOption } from '../../flags/scripting.js';
import { confirm } from '../../confirm.js';
import type { AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<node>', 'A node, or "self"')
    .argument('[service...]', 'Default: all services')
    .addOption(createYesOption())
    .addOption(createAliasOption('-f, --force', 'yes'))
    .addHelpText(
      'after',
      `
It empties the files in which the node's engine keeps the output of tasks, also of those that have ended. The tasks keep
running, and the lines that the node has kept for searches stay. It needs no free space, and with "self" it also
runs while the manager on this host is stopped.

If the log of a running task has a limit, its newest file stays unless it has more than ${limits.log_part_kept_bytes / 1e6} MB. After a larger one was
emptied, the engine may show new lines only with --tail or --follow, until the task is replaced.

Example: swarm node clear-logs worker-2 shop_web`,
    )
    .action(
      app.action(async ([ref = '', ...services]) => {
        /** Undefined for "self": the request then goes directly to the daemon, and needs no manager. */
        const node = ref === 'self' ? undefined : toNodeTarget(await app.cluster.getNode({ ref }));
        const nodeLabel = node?.name ?? 'this node';
        const serviceList = services.length > 0 ? services.join(', ') : 'all services';
        const warning = `WARNING! This will empty the logs of ${serviceList} on ${nodeLabel}.\nAre you sure you want to continue?`;
        if (!(await confirm(app, warning))) throw swarmError('USAGE', { why: 'node clear-logs has been cancelled' });
        const path = `${CLEAR_LOGS_PATH}?${services.map((name) => `service=${encodeURIComponent(name)}`).join('&')}`;
        const engine = new NodeEngineClient(app);
        const cleared = await (node ? engine.post<ClearedLogs>(node, path) : engine.postToDaemon<ClearedLogs>(path));
        app.io.out(`Total reclaimed space: ${formatDockerBytes(cleared.SpaceReclaimed)}\n`);
        for (const name of cleared.Unlimited)
          printWarning(
            app.io,
            createWarning(
              'log_unlimited',
              `the log of ${name} has no limit. Use "swarm service update --force ${name}" to give it one`,
            ),
          );
        const missingServices = services.filter((name) => !cleared.Services.includes(name));
        for (const name of missingServices)
          app.io.err(`Error: ${nodeLabel} has no container of a service named ${name}\n`);
        return missingServices.length > 0 ? exitCodes.failed : exitCodes.done;
      }),
    );
};

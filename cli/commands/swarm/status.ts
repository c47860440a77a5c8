/**
 * `swarm status`: prints the problems (`troubles`) of the whole cluster, as the managers report them. On a worker,
 * prints only those of this node. The "holds" in the help are planned, time-limited stops of a volume's tasks, as for a
 * backup.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { buildStandaloneProblem } from '../../../model/health/standalone-problem.js';
import { toTemplateValue } from '../../../proto/api-json.js';
import type { Health } from '../../../proto/gen/swarm/v1/Health.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Trouble } from '../../../proto/gen/swarm/v1/Trouble.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { exitCodes } from '../../exit-codes.js';
import { renderStatus } from '../../render/status.js';
import { parseTemplate } from '../../render/template.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('-f, --format <string>', "Format output: 'json' or a Go template such as '{{.IsWell}}'")
    .option('--no-trunc', 'Show all problems and volumes, however many there are')
    .addHelpText(
      'after',
      `
It shows what is wrong, since when, and what to do. Deploys, drains and holds are not problems.
It names risks, such as data without a backup, which do not change the exit code.
For each volume, it shows what the loss of its host would cost now, and where its backup is.
The exit code is 0 if the swarm is healthy, and 1 otherwise. A worker knows only about itself.`,
    )
    .action(
      app.action<{ format?: string; trunc: boolean }>(async (_, { format = '', trunc }) => {
        const template = format === 'json' ? JSON.stringify : format && parseTemplate(format);
        const health = await fetchHealth(app);
        const is_well = health.troubles.length === 0;
        if (template) app.io.out(toRawOutput(`${template(toTemplateValue({ is_well, ...health }))}\n`));
        else app.io.out(renderStatus(health, trunc));
        return is_well ? exitCodes.done : exitCodes.failed;
      }),
    );
};

export async function fetchHealth(app: App): Promise<Health> {
  const localStatus = await callUnary(app.local, 'GetStatus', {});
  if (localStatus.state === 'inactive') throw swarmError('NO_MANAGER', {});
  const localProblem = findLocalProblem(localStatus);
  const troubles = localProblem ? [localProblem] : [];
  /**
   * Returns a report with only this node's problems. The other fields stay empty, since only a manager can supply them:
   * operations in progress (`under_way`), HTTP statistics (`traffic`), canary deployments (`trials`) and muted alerts
   * (`silences`).
   */
  const createLocalHealth = (note: string): Health => ({
    time: formatRfc3339(app.io.clock.now()),
    troubles,
    counts: null,
    under_way: [],
    traffic: [],
    trials: [],
    data_at_risk: [],
    risks: [],
    silences: [],
    is_own_copy: false,
    notes: [note],
    leader_id: '',
  });
  if (!localStatus.manager) {
    const managerList = localStatus.managers.length > 0 ? `: ${localStatus.managers.join(', ')}` : '';
    return createLocalHealth(
      `No manager runs here. To see the whole cluster, run "swarm status" on a manager${managerList}`,
    );
  }
  const health = await app.cluster.getHealth({});
  // `is_own_copy`: the manager has no quorum, and answers from its own copy of the state. This node's problem is then
  // only a symptom, so it is left out.
  return health.is_own_copy ? health : { ...health, troubles: [...health.troubles, ...troubles] };
}

/** Returns the problem that the daemon reports about its own node, if there is one. */
function findLocalProblem({ state, error, role, manager }: LocalStatus): Trouble | undefined {
  const advice = 'Use "swarm check" here, and read the log of swarmd';
  if (state === 'locked')
    return buildStandaloneProblem(
      'locked',
      'this manager is locked',
      'Run "swarm unlock" here. Until then, nothing on this host is started or stopped',
    );
  if (state === 'pending')
    return buildStandaloneProblem('this_node', 'this node is joining or leaving', 'Wait a moment');
  if (error !== '') return buildStandaloneProblem('this_node', 'this node does not work as it should', advice, error);
  return role === 'manager' && !manager
    ? buildStandaloneProblem('this_node', 'the manager of this node does not run', advice)
    : undefined;
}

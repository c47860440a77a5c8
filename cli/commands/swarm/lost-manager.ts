/** The last step of `swarm manager restore` from a worker copy: it brings back the data of the lost manager. */
import { MINUTE, SECOND, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { formatShortList } from '../../../lib/short-list.js';
import { getNodeName } from '../../../model/node/name.js';
import type { App } from '../../app.js';
import type { ExitCode } from '../../exit-codes.js';
import { pollUntilHealthy } from '../../hosts/wait.js';
import { restoreNodes } from '../node/restore.js';

/** The other workers may have backups, and need a moment to find their new manager. */
const RECONNECT_TIME: Millis = 30 * SECOND;
const TIMEOUT: Millis = 10 * MINUTE;

/** Throws OPERATION_FAILED if the nodes do not report, and the errors of `swarm node restore`. */
export async function restoreLostManagerData(app: App, lostId: string): Promise<ExitCode> {
  const { clock } = app.io;
  const reconnectDeadline = clock.monotonic() + RECONNECT_TIME;
  const describeWait = async (): Promise<string | undefined> => {
    const { unsurveyed_nodes, unsearched_nodes } = await app.cluster.getCluster({});
    const nodes = await collectItems((await app.cluster.listNodes({ filters: {} })).nodes);
    const unreported = nodes
      .filter(({ id }) => unsurveyed_nodes.includes(id) || unsearched_nodes.includes(id))
      .filter(({ status }) => status.state !== 'down' || clock.monotonic() < reconnectDeadline);
    if (unreported.length > 0) return `no report from ${formatShortList(unreported.map(getNodeName))}`;
    const isDown = nodes.every(({ id, status }) => id !== lostId || status.state === 'down');
    return isDown ? undefined : 'the lost manager is not marked as down';
  };
  app.io.err('Waiting until the nodes have reported their data and backups\n');
  const problem = await pollUntilHealthy(clock, describeWait, { timeout: TIMEOUT });
  if (problem !== undefined)
    throw swarmError('OPERATION_FAILED', { why: `no data is restored yet: ${problem}. See "swarm status"` });
  return restoreNodes(app, [lostId], {});
}

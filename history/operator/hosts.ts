/** The commands that change which hosts are in the swarm, with what the operator learns from them. */
import { HOST_ROOT } from '../backend.js';
import { getOutput } from '../history.js';
import { HOME, type NodeRow, type Operator } from './operator.js';

const CLUSTER_PORT = 2377;

/** The last manager needs `--force`, and ends the swarm. The containers of the other hosts run on. */
export async function leave(operator: Operator, host: string): Promise<void> {
  if (host === HOME) {
    const managers = (await operator.listNodes()).filter(({ isManager }) => isManager);
    if (managers.length !== 1) return;
  }
  const { outcome, start } = await operator.run(host === HOME ? 'leave --force' : 'leave', { host });
  if (outcome === 'failed') return;
  for (const each of host === HOME ? operator.topology.hosts : [host]) operator.markAbsent(each, start);
  operator.managersBackup?.hosts.delete(host);
}

export async function init(operator: Operator): Promise<void> {
  const { backend } = operator;
  if ((await operator.run(`init --advertise-addr ${backend.getAddress(HOME)}`)).outcome !== 'ok') return;
  operator.markPresent(HOME);
  operator.forgetSwarm();
}

/** A host that has been removed, or whose swarm has ended, must leave first. */
export async function join(operator: Operator, host: string): Promise<void> {
  const token = await operator.run('join-token -q worker');
  if (token.outcome !== 'ok') return;
  await operator.run('leave --force', { host });
  operator.managersBackup?.hosts.delete(host);
  const manager = `${operator.backend.getAddress(HOME)}:${CLUSTER_PORT}`;
  const { outcome } = await operator.run(`join --token ${getOutput(token).trim()} ${manager}`, { host });
  if (outcome === 'ok') operator.markPresent(host);
}

export async function backUpManagers(operator: Operator): Promise<void> {
  const file = `${HOST_ROOT}/managers-${operator.commands.length}`;
  const hosts = new Set(operator.nodes);
  if ((await operator.run(`manager backup ${file}`)).outcome === 'ok') operator.managersBackup = { file, hosts };
}

/** The nodes of the backup that have not left since then connect again by themselves. */
export async function restoreManagers(operator: Operator): Promise<void> {
  const { managersBackup: backup, backend } = operator;
  if (!backup) return;
  const { outcome } = await operator.run(`manager restore --advertise-addr ${backend.getAddress(HOME)} ${backup.file}`);
  if (outcome !== 'ok') return;
  for (const host of [HOME, ...backup.hosts]) operator.markPresent(host);
  operator.isFileDeployed = false;
}

export async function upgrade(operator: Operator, hosts: readonly string[]): Promise<void> {
  for (const host of hosts) await operator.run('upgrade', { host });
}

/** An earlier node of that host, which a restore of the managers has brought back, is a worker. */
export const isHomeNode = ({ host, isManager }: NodeRow): boolean => host === HOME && isManager;

/** `rows`: all nodes. A host that has joined again has several. */
export async function removeNode(operator: Operator, row: NodeRow, rows: NodeRow[], flags: string): Promise<void> {
  // `status` may offer the removal in case the host is gone for good, but the operator is working on it.
  if (isHomeNode(row)) return;
  const isCurrent = row.isReady || !rows.some(({ id, host }) => host === row.host && id !== row.id);
  // The loss of one of two managers would end the quorum for ever. After the loss, the swarm must refuse by itself.
  const isNeeded = isCurrent && row.isManager && operator.plan.mayLoseManager && operator.lostHosts.size === 0;
  const { outcome, start } = await operator.run(`node rm ${isNeeded ? '' : flags} ${row.id}`);
  if (outcome !== 'failed' && isCurrent && row.host !== HOME) operator.markAbsent(row.host, start);
}

/** Inspects a container's TCP ports from its host, so the image needs no tools for that. */
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import type { HostPort } from '../../proto/rpc/address.js';
import { parseListeners, parseQueuedConnections, type QueuedConnection } from '../../proto/rpc/tcp-table.js';

/**
 * The address of Docker's embedded DNS server. It listens in each container, so its ports are not the application's.
 */
const ENGINE_RESOLVER = '127.0.0.11';

export function acceptsConnections(to: HostPort, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...to, signal }, () => {
      socket.destroy();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}

export async function listListeners(pid: number): Promise<HostPort[]> {
  return parseListeners(await readTcpTables(pid)).filter(({ host }) => host !== ENGINE_RESOLVER);
}

export async function listQueuedConnections(pid: number): Promise<QueuedConnection[]> {
  return parseQueuedConnections(await readTcpTables(pid));
}

async function readTcpTables(pid: number): Promise<string> {
  // The process may have ended, and a kernel without IPv6 has only the first table.
  const tables = ['tcp', 'tcp6'].map((name) => readFile(`/proc/${pid}/net/${name}`, 'utf8').catch(() => ''));
  return (await Promise.all(tables)).join('\n');
}

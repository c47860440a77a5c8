/** Keeps the port of the host's SSH server out of the routing mesh, so that no deploy locks its administrators out. */
import { isSshServer } from '../../model/network/listeners.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import { runForOutput, type CommandRunner } from './commands.js';
import type { KernelEntries } from './kernel-entries.js';
import { parseSockets } from './listeners.js';
import { getListenerEntryKey } from './own-ports.js';

const LIST_SOCKETS = ['ss', '-H', '-l', '-n', '-t', '-u'];

/** Returns the nftables entries for the published ports on which an SSH server listens. Throws COMMAND_FAILED. */
export async function findSshPortEntries(
  commands: CommandRunner,
  published: Iterable<PublishedPort>,
): Promise<KernelEntries> {
  const ports = new Set(
    [...published].flatMap(({ protocol, published_port }) => (protocol === 'tcp' ? published_port : [])),
  );
  const listContested = async (...flags: string[]) =>
    parseSockets(await runForOutput(commands, [...LIST_SOCKETS, ...flags])).filter(
      ({ protocol, port }) => protocol === 'tcp' && ports.has(port),
    );
  // For the names of programs, ss reads the open files of every process.
  if (ports.size === 0 || (await listContested()).length === 0) return new Map();
  const servers = (await listContested('-p')).filter(({ port, programs }) =>
    isSshServer({ port: `tcp/${port}`, program: programs[0]?.name ?? '' }),
  );
  return new Map(servers.map((socket) => [getListenerEntryKey(socket), '']));
}

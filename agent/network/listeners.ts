/** Finds programs of this host that listen on given ports. */
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { isLocalResolver } from '../../host/network/dns-rules.js';

const LIST_SOCKETS = ['ss', '-H', '-l', '-n', '-t', '-u'];

/** `ports` have the form "tcp/8080". Throws COMMAND_FAILED. */
export async function findPortListeners(commands: CommandRunner, ports: readonly string[]): Promise<PortListener[]> {
  const list = async (...flags: string[]): Promise<PortListener[]> =>
    parsePortListeners(await runForOutput(commands, [...LIST_SOCKETS, ...flags]), ports, process.pid);
  // For the names of programs, ss reads the open files of every process.
  return ports.length === 0 || (await list()).length === 0 ? [] : list('-p');
}

/** Returns all ports on which anything listens. Throws COMMAND_FAILED. */
export async function listListeningPorts(commands: CommandRunner): Promise<Set<string>> {
  const sockets = parseSockets(await runForOutput(commands, LIST_SOCKETS));
  return new Set(sockets.flatMap(({ protocol, port }) => (port > 0 ? `${protocol}/${port}` : [])));
}

interface ListeningSocket {
  protocol: string;
  /** "" stands for all addresses. */
  address: string;
  port: number;
  programs: { name: string; pid: number }[];
}

/** Parses lines such as `tcp LISTEN 0 4096 127.0.0.1:9302 0.0.0.0:* users:(("python3",pid=12,fd=3))`. */
function parseSockets(text: string): ListeningSocket[] {
  return text.split('\n').map((line) => {
    const [protocol = '', , , , local = '', , ...users] = line.split(/\s+/);
    const colon = local.lastIndexOf(':');
    const address = local.slice(0, colon).replace(/[[\]]|%.*/g, '');
    const programs = users.join(' ').matchAll(/\("([^"]*)",pid=(\d+)/g);
    return {
      protocol,
      address: ['*', '0.0.0.0', '::'].includes(address) ? '' : address,
      port: Number(local.slice(colon + 1)),
      programs: Array.from(programs, ([, name = '', pid]) => ({ name, pid: Number(pid) })),
    };
  });
}

/** Omits this daemon and the host's local DNS resolver, which still get their traffic when a service publishes their port. */
export function parsePortListeners(text: string, ports: readonly string[], ownPid: number): PortListener[] {
  const listeners = new Map<string, PortListener>();
  for (const { protocol, address, port: number, programs } of parseSockets(text)) {
    const port = `${protocol}/${number}`;
    if (!ports.includes(port) || isLocalResolver(address, number) || programs.some(({ pid }) => pid === ownPid))
      continue;
    const program = programs[0]?.name ?? '';
    listeners.set(`${port} ${address} ${program}`, { port, address, program });
  }
  return [...listeners.values()];
}

/** Finds programs of this host that listen on given ports. */
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { isLocalResolver } from '../../host/network/dns-rules.js';

/** `ports` have the form "tcp/8080". Throws COMMAND_FAILED. */
export async function findPortListeners(commands: CommandRunner, ports: readonly string[]): Promise<PortListener[]> {
  return parsePortListeners(
    await runForOutput(commands, ['ss', '-H', '-l', '-n', '-t', '-u', '-p']),
    ports,
    process.pid,
  );
}

/**
 * Parses lines such as `tcp LISTEN 0 4096 127.0.0.1:9302 0.0.0.0:* users:(("python3",pid=12,fd=3))`. Omits this daemon
 * and the host's local DNS resolver, because they still get their traffic when a service publishes their port.
 */
export function parsePortListeners(text: string, ports: readonly string[], ownPid: number): PortListener[] {
  const listeners = new Map<string, PortListener>();
  for (const line of text.split('\n')) {
    const [protocol = '', , , , local = '', , ...users] = line.split(/\s+/);
    const portNumber = local.slice(local.lastIndexOf(':') + 1);
    const port = `${protocol}/${portNumber}`;
    if (!ports.includes(port) || isLocalResolver(local.replace(/[%:].*/, ''), Number(portNumber))) continue;
    const programs = [...users.join(' ').matchAll(/\("([^"]*)",pid=(\d+)/g)];
    if (programs.some(([, , pid]) => Number(pid) === ownPid)) continue;
    const program = programs[0]?.[1] ?? '';
    listeners.set(`${port} ${program}`, { port, program });
  }
  return [...listeners.values()];
}

/**
 * Offers to open the reverse proxy's ports (80 and 443) in the firewalls of hosts that become nodes. This is a separate
 * question from the preparation plan: a user who agrees to install the engine may still want the ports closed, and no
 * node needs them to join.
 */
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import {
  describeBlockedPorts,
  findBlockedPorts,
  formatOpenCommand,
  LISTING_COMMANDS,
  type BlockedPorts,
} from '../../../model/firewall/blocked-ports.js';
import type { App, Io } from '../../app.js';
import { confirm } from '../../commands/shared.js';
import { asLines } from '../../render/visible.js';
import type { Reached } from './survey.js';

interface HostBlock {
  host: Reached;
  blocked: BlockedPorts;
}

const COMMANDS = { ...LISTING_COMMANDS, listeners: ['ss', '-Hltn'] };
const SURVEY = `exec 2>/dev/null
${Object.entries(COMMANDS)
  .map(([name, argv]) => `echo '== ${name}'; ${argv.join(' ')}`)
  .join('\n')}
true`;

/**
 * Returns the ports that stay blocked. Never fails, and the question has a timeout, since the caller may be a script.
 * Ports that an administrator has opened to some addresses only are not opened by `yes`: that needs an interactive
 * confirmation.
 */
export async function offerProxyPorts(app: App, hosts: readonly Reached[], yes: boolean): Promise<BlockedPorts[]> {
  const found = (await mapConcurrently(hosts, limits.hosts_at_once_max, findBlocks)).flat();
  const isAgreed = !yes && found.length > 0 && (await askToOpen(app, found));
  const settle = async (each: HostBlock): Promise<BlockedPorts[]> =>
    isAgreed || (yes && !each.blocked.isPartlyOpen) ? openPorts(app.io, each) : [each.blocked];
  return (await mapConcurrently(found, limits.hosts_at_once_max, settle)).flat();
}

/**
 * Like `offerProxyPorts` for this host, with a warning about the ports that stay blocked. The warning also reaches a
 * user who runs the command through SSH.
 */
export async function offerOwnProxyPorts(app: App, yes: boolean): Promise<void> {
  const { io } = app;
  const run: Reached['shell']['run'] = async (script) => {
    const { code = 1, output } = await io.runHelper('sh', ['-c', `PATH=$PATH:/usr/sbin:/sbin; ${script}`], '');
    return { code, stdout: output, stderr: '' };
  };
  for (const blocked of await offerProxyPorts(app, [{ name: 'this host', shell: { run } }], yes)) {
    const advice = blocked.isPartlyOpen
      ? '. If that keeps visitors from routes, run'
      : ', so visitors cannot reach routes here. To let them in, run';
    io.err(asLines([`Warning: ${describeBlockedPorts(blocked)}${advice} on this host: ${formatOpenCommand(blocked)}`]));
  }
}

/**
 * Omits ports that are explicitly denied, and ports on which another program listens, since opening them would make
 * that program public.
 */
async function findBlocks(host: Reached): Promise<HostBlock[]> {
  const { code, stdout } = await runScript(host, SURVEY);
  if (code !== 0) return [];
  const sections = stdout.split(/^== /m);
  const read = (name: keyof typeof COMMANDS): string =>
    sections.find((section) => section.startsWith(`${name}\n`))?.slice(name.length + 1) ?? '';
  const listings = {
    nft: read('nft'),
    iptables: read('iptables'),
    addresses: read('addresses'),
    routes: read('routes'),
  };
  return findBlockedPorts(listings).flatMap((blocked) => {
    const ports = blocked.ports.filter((port) => !read('listeners').includes(`:${port} `));
    return blocked.isDenied || ports.length === 0 ? [] : [{ host, blocked: { ...blocked, ports } }];
  });
}

async function askToOpen(app: App, found: readonly HostBlock[]): Promise<boolean> {
  const { io } = app;
  if (!io.isOnTerminal || !(await io.terminal()).isTyped) return false;
  io.err(asLines(found.map(({ host, blocked }) => `On ${host.name}, ${describeBlockedPorts(blocked)}.`)));
  const unanswered = new AbortController();
  const cancel = io.clock.after(limits.optional_question_ms, () => unanswered.abort());
  const question = 'Open these ports to everybody? Only routes (websites) need them.';
  return confirm(app, question, unanswered.signal).finally(cancel);
}

/** Returns the ports if they stay blocked. */
async function openPorts(io: Io, { host, blocked }: HostBlock): Promise<BlockedPorts[]> {
  const command = formatOpenCommand(blocked);
  const { code, stdout } = await runScript(host, `exec 2>&1; ${command}`);
  const line =
    code === 0
      ? `On ${host.name}, opened TCP ${blocked.ports.join(' and ')} to everybody: ${command}`
      : `Warning: on ${host.name}, "${command}" has failed: ${stdout.trim().split('\n').at(-1) ?? ''}`;
  io.err(asLines([line]));
  return code === 0 ? [] : [blocked];
}

async function runScript({ shell }: Reached, script: string): Promise<{ code: number; stdout: string }> {
  try {
    return await shell.run(script);
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { code: 1, stdout: error.message };
  }
}

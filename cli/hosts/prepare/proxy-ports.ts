/**
 * Offers to open the reverse proxy's ports (80 and 443), on which it serves the services' HTTP routes, in the firewalls
 * of hosts that become nodes. The user is asked separately from the other changes to a host: a user who agrees to
 * install the engine may still want the ports closed, and no node needs them to join.
 */
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import {
  canOpenPermanently,
  describeBlockedPorts,
  findBlockedPorts,
  formatOpenCommand,
  LISTING_COMMANDS,
  SAVE_RULE_ADVICE,
  type BlockedPorts,
} from '../../../model/firewall/blocked-ports.js';
import type { App, Io } from '../../app.js';
import { confirm } from '../../confirm.js';
import { joinLines } from '../../render/escape.js';
import type { HostShell } from './survey.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

interface BlockedHost {
  host: HostShell;
  blocked: BlockedPorts;
}

const COMMANDS = { ...LISTING_COMMANDS, listeners: ['ss', '-Hltn'] };
/** Prints the host's firewall rules, addresses, IP routes and listening sockets, each below a line "== NAME". */
const LISTING_SCRIPT = `exec 2>/dev/null
${Object.entries(COMMANDS)
  .map(([name, argv]) => `echo '== ${name}'; ${argv.join(' ')}`)
  .join('\n')}
true`;

/**
 * Returns the ports that stay blocked. Never fails. The question has a timeout, since the caller may be a script.
 * `--yes` opens the ports without asking, except for ports that an administrator has opened to some addresses only
 * (`isPartlyOpen`): those need an interactive confirmation.
 */
export async function offerProxyPorts(app: App, hosts: readonly HostShell[]): Promise<BlockedPorts[]> {
  const blockedHosts = (await mapConcurrently(hosts, limits.hosts_at_once_max, findBlockedProxyPorts)).flat();
  const offered = blockedHosts.filter(({ blocked }) => canOpenPermanently(blocked));
  const isConfirmed = !app.assumesYes && offered.length > 0 && (await askToOpen(app, offered));
  const allowed = offered.filter(({ blocked }) => isConfirmed || (app.assumesYes && !blocked.isPartlyOpen));
  const openIfAllowed = async (blockedHost: BlockedHost): Promise<BlockedPorts[]> =>
    allowed.includes(blockedHost) ? openPorts(app.io, blockedHost) : [blockedHost.blocked];
  return (await mapConcurrently(blockedHosts, limits.hosts_at_once_max, openIfAllowed)).flat();
}

/**
 * Like `offerProxyPorts` for this host, with a warning about the ports that stay blocked. The warning also reaches a
 * user who runs the command through SSH.
 */
export async function offerLocalProxyPorts(app: App): Promise<void> {
  const { io } = app;
  const run: HostShell['shell']['run'] = async (script) => {
    const { code = 1, output } = await io.runHelper('sh', ['-c', `PATH=$PATH:/usr/sbin:/sbin; ${script}`], '');
    return { code, stdout: output, stderr: '' };
  };
  for (const blocked of await offerProxyPorts(app, [{ name: 'this host', shell: { run } }])) {
    const advice = blocked.isPartlyOpen
      ? '. If that keeps visitors from routes, run'
      : ', so visitors cannot reach routes here. To let them in, run';
    const save = canOpenPermanently(blocked) ? '' : `, and ${SAVE_RULE_ADVICE}`;
    const warning = `${describeBlockedPorts(blocked)}${advice} on this host${save}: ${formatOpenCommand(blocked)}`;
    io.err(joinLines([formatWarning(createWarning('proxy_ports_closed', warning))]));
  }
}

/**
 * Returns the proxy's ports that the host's firewall blocks. Omits ports that a rule explicitly denies. Also omits
 * ports on which another program listens, since opening them would make that program public.
 */
async function findBlockedProxyPorts(host: HostShell): Promise<BlockedHost[]> {
  const { code, stdout } = await runScript(host, LISTING_SCRIPT);
  if (code !== 0) return [];
  const sections = stdout.split(/^== /m);
  const readSection = (name: keyof typeof COMMANDS): string =>
    sections.find((section) => section.startsWith(`${name}\n`))?.slice(name.length + 1) ?? '';
  const listings = {
    nft: readSection('nft'),
    iptables: readSection('iptables'),
    addresses: readSection('addresses'),
    routes: readSection('routes'),
  };
  return findBlockedPorts(listings).flatMap((blocked) => {
    const ports = blocked.ports.filter((port) => !readSection('listeners').includes(`:${port} `));
    return blocked.isDenied || ports.length === 0 ? [] : [{ host, blocked: { ...blocked, ports } }];
  });
}

async function askToOpen(app: App, blockedHosts: readonly BlockedHost[]): Promise<boolean> {
  const { io } = app;
  if (!io.isOnTerminal || !(await io.terminal()).isInputTty) return false;
  io.err(joinLines(blockedHosts.map(({ host, blocked }) => `On ${host.name}, ${describeBlockedPorts(blocked)}.`)));
  const timeout = new AbortController();
  const cancel = io.clock.after(limits.optional_question_ms, () => timeout.abort());
  const question = 'Open these ports to everybody? Only routes (websites) need them.';
  return confirm(app, question, timeout.signal).finally(cancel);
}

/** Returns the ports if they stay blocked. */
async function openPorts(io: Io, { host, blocked }: BlockedHost): Promise<BlockedPorts[]> {
  const command = formatOpenCommand(blocked);
  const { code, stdout } = await runScript(host, `exec 2>&1; ${command}`);
  const line =
    code === 0
      ? `On ${host.name}, opened TCP ${blocked.ports.join(' and ')} to everybody: ${command}`
      : formatWarning(
          createWarning(
            'proxy_ports_not_opened',
            `on ${host.name}, "${command}" has failed: ${stdout.trim().split('\n').at(-1) ?? ''}`,
          ),
        );
  io.err(joinLines([line]));
  return code === 0 ? [] : [blocked];
}

async function runScript({ shell }: HostShell, script: string): Promise<{ code: number; stdout: string }> {
  try {
    return await shell.run(script);
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { code: 1, stdout: error.message };
  }
}

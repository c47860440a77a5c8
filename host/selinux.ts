/**
 * What swarmd needs to run as a systemd service under SELinux, and the check for that in `swarm check`. In a finding,
 * `found` is the text for the user, and the level `poor` marks a problem.
 */
import type { HostCheckFinding, HostView } from './check-types.js';

/**
 * Our systemd units start Node.js through this program. A service gets its SELinux domain from the type of the file
 * that systemd starts. A Node.js below /usr/local/lib has `lib_t`, and would stay in "init_t", where V8 gets no
 * executable memory. Unlike a label of our own, this workaround needs no tools, and survives a relabel.
 */
export const SERVICE_LAUNCHER = '/usr/bin/env';

/** The file types from which Fedora's policy transitions a service to "unconfined_service_t". */
const SUITABLE_FILE_TYPES = ['bin_t', 'usr_t'];
const subject = 'selinux';

export async function checkSelinux(view: HostView): Promise<HostCheckFinding[]> {
  if (view.read('/sys/fs/selinux/enforce') !== '1' || view.read('/proc/1/comm') !== 'systemd') return [];
  const labels = await Promise.all((await listServicePrograms(view)).map((path) => checkLabel(view, path)));
  return [...labels, ...checkExecmem(view)];
}

/**
 * Returns the programs that swarmd's systemd units start. An installed unit may start other programs than a new unit
 * would.
 */
async function listServicePrograms(view: HostView): Promise<string[]> {
  const { output } = await view.run('systemctl', [
    'show',
    '--property=ExecStart',
    'swarmd.service',
    'swarmd-*.service',
  ]);
  // Keep only the units that run swarmd itself: "swarmd-*.service" also matches the transient unit with which swarmd
  // watches the container engine.
  const daemons = output.split('\n').filter((line) => /\/node\/main\.js|swarmd/.test(line));
  const paths = daemons.flatMap((line) => /^ExecStart=\{ path=(.+?) ; /.exec(line)?.[1] ?? []);
  return paths.length > 0 ? [...new Set(paths)] : [SERVICE_LAUNCHER];
}

async function checkLabel(view: HostView, path: string): Promise<HostCheckFinding> {
  const { code, output } = await view.run('stat', ['--dereference', '--format=%C', path]);
  const [, , type] = output.trim().split(':'); // user:role:type:level
  if (code !== 0 || type === undefined)
    return { subject, level: 'unknown', found: `cannot read the type of ${path}: ${output.trim()}` };
  const found = `enforcing, and the service starts ${path}, which has the type ${type}`;
  if (SUITABLE_FILE_TYPES.includes(type)) return { subject, level: 'good', found };
  const fix =
    path === SERVICE_LAUNCHER
      ? `restorecon ${path}`
      : `run "swarm restart-daemon", or in a unit of your own, begin ExecStart with ${SERVICE_LAUNCHER}`;
  return {
    subject,
    level: 'poor',
    found: `${found}: swarmd may fail to start without ${SUITABLE_FILE_TYPES.join(' or ')}`,
    fix,
  };
}

/**
 * Checks that services may have executable memory. Fedora's policy has a boolean that denies executable memory.
 * Debian's has two, of which one must allow it.
 */
function checkExecmem(view: HostView): HostCheckFinding[] {
  const readBoolean = (name: string): string | undefined => view.read(`/sys/fs/selinux/booleans/${name}`)?.[0];
  const found = 'the policy denies services executable memory, which Node.js needs';
  const createDeniedFinding = (setting: string): HostCheckFinding[] => [
    { subject, level: 'poor', found, fix: `setsebool -P ${setting}` },
  ];
  if (readBoolean('deny_execmem') === '1') return createDeniedFinding('deny_execmem off');
  return readBoolean('allow_execmem') === '0' && readBoolean('allow_execstack') !== '1'
    ? createDeniedFinding('allow_execmem on')
    : [];
}

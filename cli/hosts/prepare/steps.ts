/** Runs the steps of a preparation plan on a host. Each step is idempotent. */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { isOlder } from '../release.js';
import { ENCRYPTION_TOOLS, START_ENGINE, type PackageManager } from '../../../host/distributions.js';
import type { Reached } from './survey.js';
import { OLDEST_ENGINE, tooOld, type Step } from './plan.js';

export interface Site {
  host: Reached;
  clock: Clock;
  /** Replaces the host's progress line. */
  say(text: string): void;
  /** Reports a part of the plan that is skipped. */
  warn(text: string): void;
}

interface Outcome {
  ok: boolean;
  output: string;
}

const PAUSE_MS: Millis = 2_000;
/** A package manager that has not failed after this time has got its lock and begun its work. */
const BEGUN_MS: Millis = 5_000;
/** Only the last lines of a program's output are shown, since errors come last. */
const LINES_SHOWN = 12;

/** Buffers a script's output, so that no program dies of a closed pipe if the connection breaks. `$1` is the script. */
const TO_ITS_END = `script=$1; shift
output=$(LC_ALL=C sh -c "$script" sh "$@" </dev/null 2>&1); code=$?
echo "$output"; [ $code = 0 ]`;

/** Adds the end of the journal, since systemctl says only that the start has failed. */
const START = `systemctl reset-failed docker.service docker.socket 2>/dev/null
${START_ENGINE} || { journalctl --quiet --unit docker --lines 8 --output cat; false; }`;

/** Throws INSTALLER_FAILED, and the errors of the host's shell. */
export async function carryOut(site: Site, step: Step): Promise<void> {
  switch (step.kind) {
    case 'install':
      return install(site, step);
    case 'start':
      site.say('starting Docker Engine');
      return check(site, 'Docker Engine does not start', await run(site, START), step.advice);
    case 'open': {
      const { firewall, rules } = step;
      site.say(`opening ports in ${firewall.name}`);
      const words = rules.map((rule) => firewall.spelled(rule));
      return check(site, `${firewall.name} has not opened the ports`, await run(site, firewall.add, words));
    }
    case 'runtime':
      return; // Node.js is installed together with swarm-ts
  }
}

async function install(site: Site, { manager, engine, tools, modules }: Step & { kind: 'install' }): Promise<void> {
  // A failed refresh is not fatal: one broken repository fails it, while the others may have all that we need.
  const refreshed = await whenFree(site, manager, 'fetching the lists of packages', manager.refresh);
  const optional = ENCRYPTION_TOOLS.map((tool) => manager.tools[tool]).filter((name) => tools.includes(name));
  const asked = [...(engine ? [engine.main, ...engine.extras] : []), ...optional, ...modules];
  const offered = versionsIn(asked.length > 0 ? (await run(site, manager.offered, asked)).output : '');
  const packages = tools.filter((name) => offered.has(name) || !optional.includes(name));
  // Repositories drop old kernels, and one unknown package would fail the whole installation.
  if (manager.modules && modules.length > 0) {
    if (offered.has(manager.modules)) packages.push(...modules);
    else
      site.warn(
        `${modules.join(', ')} is left out, since ${manager.name} does not offer it. Install ${manager.modules}, and reboot into its kernel`,
      );
  }
  if (engine) {
    const version = offered.get(engine.main);
    if (version !== undefined && isOlder(version, OLDEST_ENGINE))
      throw failure(site, tooOld(`the distribution's Docker Engine ${version}`));
    packages.unshift(engine.main, ...engine.extras.filter((name) => offered.has(name)));
  }
  if (packages.length === 0) return;
  const { ok, output } = await whenFree(site, manager, `installing ${packages.join(', ')}`, manager.install, packages);
  // The refresh's output is included, since a failed refresh is the usual reason for an unknown package.
  const both = [refreshed.output, output].map(endOf).filter(Boolean).join('\n');
  if (!ok) throw failure(site, `${manager.name} has not installed ${packages.join(', ')}:\n${both}`);
}

/** Reads lines such as "docker.io 5:20.10.24+dfsg1-1", and drops the epoch. */
const versionsIn = (output: string): Map<string, string> =>
  new Map([...output.matchAll(/^(\S+) (?:\d+:)?(\d\S*)$/gm)].map(([, name = '', version = '']) => [name, version]));

/**
 * Retries while the package manager is locked. A new host often runs its package manager by itself, for automatic
 * updates.
 */
async function whenFree(
  site: Site,
  { name, busy }: PackageManager,
  doing: string,
  script: string,
  args: readonly string[] = [],
): Promise<Outcome> {
  const deadline = site.clock.monotonic() + limits.package_manager_wait_ms;
  site.say(doing);
  for (;;) {
    const cancel = site.clock.after(BEGUN_MS, () => site.say(doing));
    const outcome = await run(site, script, args).finally(cancel);
    const [line] = (outcome.ok ? null : busy.exec(outcome.output)) ?? [];
    if (line === undefined) return outcome;
    if (site.clock.monotonic() >= deadline)
      throw failure(site, `${name} is still in use after ${formatSpan(limits.package_manager_wait_ms)}: ${line}`);
    site.say(`waiting until ${name} is free: ${line}`);
    await sleep(site.clock, PAUSE_MS);
  }
}

async function run({ host }: Site, script: string, args: readonly string[] = []): Promise<Outcome> {
  const { code, stdout, stderr } = await host.shell.run(TO_ITS_END, { args: [script, ...args] });
  return { ok: code === 0, output: stdout + stderr };
}

function check(site: Site, what: string, { ok, output }: Outcome, advice?: string): void {
  if (!ok) throw failure(site, `${what}:\n${endOf(output)}${advice ? `\n${advice}` : ''}`);
}

const endOf = (output: string): string => output.trim().split('\n').slice(-LINES_SHOWN).join('\n');
const failure = ({ host }: Site, why: string): SwarmError => swarmError('INSTALLER_FAILED', { host: host.name, why });

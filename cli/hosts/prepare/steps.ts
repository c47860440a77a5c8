/**
 * Runs the steps that prepare a host to be a node: installs packages, starts Docker Engine, and opens firewall ports.
 * Each step is idempotent.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { isOlderVersion } from '../release.js';
import { ENCRYPTION_TOOLS, GIT_TOOLS, START_ENGINE, type PackageManager } from '../../../host/distributions.js';
import type { HostShell } from './survey.js';
import { OLDEST_ENGINE, formatTooOld, type PreparationStep } from './plan.js';

export interface PreparationContext {
  host: HostShell;
  clock: Clock;
  /** Replaces the host's progress line. */
  showProgress(text: string): void;
  /** Reports a part of the plan that is skipped. */
  warn(text: string): void;
}

interface ScriptOutcome {
  ok: boolean;
  output: string;
}

const LOCK_RETRY_MS: Millis = 2_000;
/** A package manager that has not failed after this time has got its lock and begun its work. */
const LOCK_ACQUIRED_AFTER_MS: Millis = 5_000;
/** Only the last lines of a program's output are shown, since errors come last. */
const LINES_SHOWN = 12;

/** Buffers a script's output, so that no program dies of a closed pipe if the connection breaks. `$1` is the script. */
const BUFFERED_RUN_SCRIPT = `script=$1; shift
output=$(LC_ALL=C sh -c "$script" sh "$@" </dev/null 2>&1); code=$?
echo "$output"; [ $code = 0 ]`;

/** Adds the end of the journal, since systemctl says only that the start has failed. */
const START_ENGINE_SCRIPT = `systemctl reset-failed docker.service docker.socket 2>/dev/null
${START_ENGINE} || { journalctl --quiet --unit docker --lines 8 --output cat; false; }`;

/** Throws INSTALLER_FAILED, and the errors of the host's shell. */
export async function runStep(context: PreparationContext, step: PreparationStep): Promise<void> {
  switch (step.kind) {
    case 'install':
      return install(context, step);
    case 'start':
      context.showProgress('starting Docker Engine');
      return assertSucceeded(
        context,
        'Docker Engine does not start',
        await runScript(context, START_ENGINE_SCRIPT),
        step.advice,
      );
    case 'open': {
      const { firewall, rules } = step;
      context.showProgress(`opening ports in ${firewall.name}`);
      const ruleArgs = rules.map((rule) => firewall.formatRule(rule));
      return assertSucceeded(
        context,
        `${firewall.name} has not opened the ports`,
        await runScript(context, firewall.addScript, ruleArgs),
      );
    }
    case 'runtime':
      return; // Node.js is installed together with swarm-ts
  }
}

/**
 * Installs the engine, tools and kernel modules. `engine.main` is the engine's package, and `engine.extras` are
 * installed with it if they are available. The package manager's `refresh`, `offered` and `install` are shell scripts;
 * `offered` prints the available version of each package. Optional packages that are not available are left out.
 */
async function install(
  context: PreparationContext,
  { manager: packageManager, engine, tools, modules }: PreparationStep & { kind: 'install' },
): Promise<void> {
  // A failed refresh is not fatal: one broken repository fails it, while the others may have all that we need.
  const refreshed = await runPackageManager(
    context,
    packageManager,
    'fetching the lists of packages',
    packageManager.refresh,
  );
  const optional = [...ENCRYPTION_TOOLS, ...GIT_TOOLS]
    .map((tool) => packageManager.tools[tool])
    .concat(packageManager.buildx)
    .filter((name) => tools.includes(name));
  const queried = [...(engine ? [engine.main, ...engine.extras] : []), ...optional, ...modules];
  const availableVersions = parsePackageVersions(
    queried.length > 0 ? (await runScript(context, packageManager.offered, queried)).output : '',
  );
  const packages = tools.filter((name) => availableVersions.has(name) || !optional.includes(name));
  // Repositories drop old kernels, and one unknown package would fail the whole installation.
  if (packageManager.modules && modules.length > 0) {
    if (availableVersions.has(packageManager.modules)) packages.push(...modules);
    else
      context.warn(
        `${modules.join(', ')} is left out, since ${packageManager.name} does not offer it. Install ${packageManager.modules}, and reboot into its kernel`,
      );
  }
  if (engine) {
    const version = availableVersions.get(engine.main);
    if (version !== undefined && isOlderVersion(version, OLDEST_ENGINE))
      throw installerError(context, formatTooOld(`the distribution's Docker Engine ${version}`));
    packages.unshift(engine.main, ...engine.extras.filter((name) => availableVersions.has(name)));
  }
  if (packages.length === 0) return;
  const { ok, output } = await runPackageManager(
    context,
    packageManager,
    `installing ${packages.join(', ')}`,
    packageManager.install,
    packages,
  );
  // The refresh's output is included, since a failed refresh is the usual reason for an unknown package.
  const combinedOutput = [refreshed.output, output].map(takeLastLines).filter(Boolean).join('\n');
  if (!ok)
    throw installerError(
      context,
      `${packageManager.name} has not installed ${packages.join(', ')}:\n${combinedOutput}`,
    );
}

/** Reads lines such as "docker.io 5:20.10.24+dfsg1-1", and drops the epoch. */
const parsePackageVersions = (output: string): Map<string, string> =>
  new Map([...output.matchAll(/^(\S+) (?:\d+:)?(\d\S*)$/gm)].map(([, name = '', version = '']) => [name, version]));

/**
 * Retries while the package manager is locked. A new host often runs its package manager by itself, for automatic
 * updates.
 */
async function runPackageManager(
  context: PreparationContext,
  { name, busy: lockMessagePattern }: PackageManager,
  progressText: string,
  script: string,
  args: readonly string[] = [],
): Promise<ScriptOutcome> {
  const deadline = context.clock.monotonic() + limits.package_manager_wait_ms;
  context.showProgress(progressText);
  for (;;) {
    const cancel = context.clock.after(LOCK_ACQUIRED_AFTER_MS, () => context.showProgress(progressText));
    const outcome = await runScript(context, script, args).finally(cancel);
    const [line] = (outcome.ok ? null : lockMessagePattern.exec(outcome.output)) ?? [];
    if (line === undefined) return outcome;
    if (context.clock.monotonic() >= deadline)
      throw installerError(
        context,
        `${name} is still in use after ${formatSpan(limits.package_manager_wait_ms)}: ${line}`,
      );
    context.showProgress(`waiting until ${name} is free: ${line}`);
    await sleep(context.clock, LOCK_RETRY_MS);
  }
}

async function runScript(
  { host }: PreparationContext,
  script: string,
  args: readonly string[] = [],
): Promise<ScriptOutcome> {
  const { code, stdout, stderr } = await host.shell.run(BUFFERED_RUN_SCRIPT, { args: [script, ...args] });
  return { ok: code === 0, output: stdout + stderr };
}

function assertSucceeded(
  context: PreparationContext,
  problem: string,
  { ok, output }: ScriptOutcome,
  advice?: string,
): void {
  if (!ok) throw installerError(context, `${problem}:\n${takeLastLines(output)}${advice ? `\n${advice}` : ''}`);
}

const takeLastLines = (output: string): string => output.trim().split('\n').slice(-LINES_SHOWN).join('\n');
const installerError = ({ host }: PreparationContext, why: string): SwarmError =>
  swarmError('INSTALLER_FAILED', { host: host.name, why });

import assert from 'node:assert/strict';
import test from 'node:test';
import { TOOLS } from '../../../host/distributions.js';
import { SimClock } from '../../../lib/clock.js';
import { parseHostFacts } from './facts.js';
import { planPreparation } from './plan.js';
import { runStep } from './steps.js';

const BARE = parseHostFacts('system=Linux\nids=debian\nsystemd=yes\nprogram=apt');
const OPTIONS = { hasOwnEngine: false, runtime: undefined, peers: { addresses: [], ports: [] } };

/** `answers`: the exit code and output of each script that contains a word. Returns the scripts that have run. */
async function install(answers: Record<string, [number, string]>, ran: string[] = [], facts = BARE): Promise<string[]> {
  const clock = new SimClock();
  const run = (_: string, { args = [] }: { args?: readonly string[] } = {}) => {
    ran.push(args.join(' '));
    const [code, stdout] = Object.entries(answers).find(([word]) => args[0]?.includes(word))?.[1] ?? [0, ''];
    return Promise.resolve({ code, stdout, stderr: '' });
  };
  const [step] = planPreparation(facts, OPTIONS).steps;
  assert.ok(step);
  const done = runStep(
    { host: { name: 'h1', shell: { run } }, clock, showProgress: () => undefined, warn: () => undefined },
    step,
  );
  await Promise.all([done, clock.advance(3_600_000)]);
  return ran;
}

test('the extras of an engine are installed where the release has them', async () => {
  const ran = await install({ 'apt-cache': [0, 'docker.io 26.1.5+dfsg1-9\ndocker-cli 26.1.5+dfsg1-9\n'] });
  assert.match(ran.at(-1) ?? '', / docker.io docker-cli nftables /);
});

test('an engine that is too old is not installed', async () => {
  const ran: string[] = [];
  await assert.rejects(install({ 'apt-cache': [0, 'docker.io 99:18.09.1+dfsg1-7\n'] }, ran), /18.09.1.* is too old/);
  assert.doesNotMatch(ran.join(), /apt-get install/);
});

test('a broken source is no obstacle, but explains a package that is missing', async () => {
  const update: [number, string] = [1, 'E: Failed to fetch a list'];
  await install({ 'apt-get update': update });
  await assert.rejects(
    install({ 'apt-get update': update, 'apt-get install': [1, 'E: Unable to locate package docker.io'] }),
    /Failed to fetch a list\nE: Unable to locate package docker.io/,
  );
});

test('the wait for a package manager ends', async () => {
  await assert.rejects(
    install({ 'apt-get install': [1, 'E: Could not get lock /var/lib/dpkg/lock. It is held by process 7 (apt)'] }),
    /apt is still in use after 15 minutes: .*process 7/,
  );
});

test("Red Hat's family gets the modules of the running kernel, if a module is missing and dnf has them", async () => {
  const kernel = '6.12.0-55.12.1.el10_0.x86_64';
  const survey = (ids: string, more: string) => {
    const programs = ['dnf', 'apt', 'docker', ...TOOLS].map((name) => `program=${name}\n`).join('');
    return parseHostFacts(`system=Linux\nids=${ids}\nengine=29.1.3\n${programs}${more}`);
  };
  const rocky = survey('rocky rhel centos fedora', `incomplete=${kernel}`);
  const ran = await install({ repoquery: [0, 'kernel-modules-extra 6.12.0\n'] }, [], rocky);
  assert.equal(ran.at(-1), `dnf -q -y install "$@" kernel-modules-extra-${kernel}`);
  assert.doesNotMatch((await install({}, [], rocky)).join(), /-y install/);
  for (const facts of [survey('rocky rhel', ''), survey('debian', `incomplete=${kernel}`)])
    assert.deepEqual(planPreparation(facts, OPTIONS).steps, []);
});

test('modules that have left the repository are named, also when the engine then does not start', async () => {
  const programs = ['dnf', 'docker', ...TOOLS].map((name) => `program=${name}\n`).join('');
  const prepare = async (more: string) => {
    const facts = parseHostFacts(
      `system=Linux\nids=rocky rhel\nsystemd=yes\ndockerd=Docker version 29.1.3\n${programs}${more}`,
    );
    const run = (_: string, { args = [] }: { args?: readonly string[] } = {}) => {
      const fails = args[0]?.includes('systemctl');
      return Promise.resolve({ code: fails ? 1 : 0, stdout: fails ? 'its journal' : '', stderr: '' });
    };
    const warnings: string[] = [];
    const warn = (text: string): void => void warnings.push(text);
    const site = { host: { name: 'h1', shell: { run } }, clock: new SimClock(), showProgress: () => undefined, warn };
    try {
      for (const step of planPreparation(facts, OPTIONS).steps) await runStep(site, step);
    } catch (error) {
      return { warnings, failure: String(error) };
    }
    return assert.fail('the engine starts');
  };
  const { warnings, failure } = await prepare('incomplete=6.12.0-55.el10');
  assert.match(warnings.join(), /kernel-modules-extra-6.12.0-55.el10 .*Install kernel-modules-extra, and reboot/);
  assert.match(failure, /its journal\n.*lacked modules.*dnf install kernel-modules-extra-/);
  assert.match((await prepare('')).failure, /its journal$/);
});

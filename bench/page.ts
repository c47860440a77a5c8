import { parseArgs } from 'node:util';
import { FULL_SIZE, largeCluster, withControl } from '../e2e/fleet/large-cluster.js';
import { countOf } from '../e2e/lab/flags.js';
import { Lab } from '../e2e/lab/lab.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { launchBrowser } from '../e2e/page/browser.js';
import { Site } from '../e2e/page/site.js';
import { getErrorMessage } from '../lib/errors.js';
import { median } from './network-tables.js';
import { changeDelays } from './page/change.js';
import { withChurn } from './page/churn.js';
import { firstViews } from './page/first-view.js';
import { underLoad, type Minute } from './page/under-load.js';

/*
 * Measures the page in Chromium, with a real `swarm ui` and a real manager of 100 simulated nodes and 5,000 tasks:
 * `npm run bench:page`. `--minutes` sets the time under load. `--lab fleet` uses the cluster of `npm run fleet`. Exit
 * code 1 if an aim is missed.
 */

const AIMS = { firstViewMs: 1000, scriptKb: 100, changeMs: 500, frameMs: 100, growthPercent: 10 };
const CHANGES_PER_SECOND = 50;
/** A browser reports no shorter frames. */
const LONG_FRAME_MS = 50;

function print(title: string, value: number, unit: string, { aim = Infinity, note = '' } = {}): void {
  const verdict = aim === Infinity ? '' : `aim ${aim} ${unit}${value > aim ? ': MISSED' : ''}`;
  console.log(title.padEnd(44), `${value.toFixed(0)} ${unit}`.padStart(9), ` ${verdict.padEnd(22)}${note}`.trimEnd());
  if (value > aim) process.exitCode = 1;
}

const printTimes = (title: string, times: readonly number[], aim: number): void =>
  print(title, median(times), 'ms', {
    aim,
    note: `median of ${times.length}; at most ${Math.max(...times).toFixed(0)} ms`,
  });

/** Compares peaks, since memory rises and falls with each collection of garbage. */
function printGrowth(title: string, megabytes: readonly number[]): void {
  const half = Math.floor(megabytes.length / 2);
  const [early, late] = [Math.max(...megabytes.slice(0, half)), Math.max(...megabytes.slice(half))];
  const note = `peaks of the halves: ${early.toFixed(1)} and ${late.toFixed(1)} MB`;
  if (half > 0) print(title, 100 * (late / early - 1), '%', { aim: AIMS.growthPercent, note });
}

function printLoad(minutes: readonly Minute[]): void {
  const all = (of: (minute: Minute) => number): number[] => minutes.map(of);
  const rate = median(all(({ changesPerSecond }) => changesPerSecond));
  print('changes in the cluster', rate, '/s');
  for (const view of minutes[0]?.frames.keys() ?? []) {
    const longest = (phase: 'opening' | 'open') => Math.max(...all(({ frames }) => frames.get(view)?.[phase] ?? 0));
    const note = `${longest('opening').toFixed(0)} ms while it opens`;
    print(`longest frame on ${view} (0: under ${LONG_FRAME_MS} ms)`, longest('open'), 'ms', {
      aim: AIMS.frameMs,
      note,
    });
  }
  printGrowth(
    "growth of the tab's heap",
    all(({ heapMb }) => heapMb),
  );
  printGrowth(
    "growth of the server's memory",
    all(({ serverMb }) => serverMb),
  );
  print("the server's share of a core", median(all(({ serverPercent }) => serverPercent)), '%');
  if (rate < 0.9 * CHANGES_PER_SECOND) throw new Error('the load was too low: repeat this on a quieter machine');
}

async function measure(lab: Lab, minutes: number): Promise<void> {
  const browser = await launchBrowser();
  const site = new Site(browser, lab.controlSocket('h1'));
  const onFault = (fault: Error): void => {
    console.error(fault.message);
    process.exitCode = 1;
  };
  const newTab = () => site.tab({ patience: 120_000, onFault });
  try {
    const views = await firstViews(newTab);
    printTimes(
      'first view, with a cold cache',
      views.map(({ ms }) => ms),
      AIMS.firstViewMs,
    );
    print('its compressed script', Math.max(...views.map(({ bytes }) => bytes)) / 1000, 'kB', { aim: AIMS.scriptKb });
    await withControl(lab, async (control) => {
      const tab = await newTab();
      for (const [view, delays] of await changeDelays(tab, control))
        printTimes(`a change until ${view} shows it`, delays, AIMS.changeMs);
      printLoad(
        await withChurn(control, CHANGES_PER_SECOND, (changes) => underLoad(tab, site.process.pid, minutes, changes)),
      );
    });
  } finally {
    await browser.close();
    await site.process.stop();
  }
}

try {
  const { values } = parseArgs({ options: { minutes: { type: 'string', default: '10' }, lab: { type: 'string' } } });
  const minutes = countOf(values, 'minutes');
  if (values.lab !== undefined) await measure(Lab.open(values.lab), minutes);
  else
    await withLab({ name: `page-${process.pid}`, hosts: 1 }, async (lab) => {
      await largeCluster(lab, FULL_SIZE, console.error);
      await measure(lab, minutes);
    });
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}

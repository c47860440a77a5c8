import { parseArgs } from 'node:util';
import { getErrorMessage } from '../lib/errors.js';
import { forward } from './demo/forward.js';
import { DemoPage } from './demo/page.js';
import { HOSTS, RESULT, say, STACK, STACK_FILE, Story, VOTE } from './demo/story.js';
import { loadImage } from './images/load.js';
import { resticImage } from './images/restic.js';
import { votingImages } from './images/voting-app.js';
import { Lab } from './lab/lab.js';
import { stopSignal } from './lab/signals.js';

/*
 * `npm start`: creates a cluster of four hosts on this machine, runs the voting app on it and demonstrates it, also on
 * the cluster's page. Then the cluster stays for experiments until Ctrl-C. `npm start -- --once` has no page and no drain,
 * and ends after the demonstration with exit code 0, or with 1 if something fails or hangs. Removes everything that it
 * created, and what a crashed run has left.
 */

const { values: options } = parseArgs({
  options: {
    once: { type: 'boolean', default: false },
    /** The lab's name. A second demo at the same time needs another one. */
    lab: { type: 'string', default: 'demo' },
  },
});

/** Prints what helps to explain a failure: the state of the tasks, and the end of each daemon's log. */
async function explain(lab: Lab): Promise<void> {
  // Has a timeout, because the managers themselves may have failed.
  const tasks = await lab.exec('h1', ['timeout', '30', 'swarm', 'stack', 'ps', '--no-trunc', STACK]);
  console.error(tasks.stdout || tasks.stderr);
  for (const { name } of lab.hosts) {
    for (const daemon of ['swarmd', 'engine'] as const)
      console.error(`\n${name}, end of ${daemon}.log:\n${lab.log(name, daemon)}`);
  }
}

function hints(lab: Lab, { registry, off }: Story, [vote = 0, result = 0]: readonly number[], link: string): string {
  const npm = `npm run lab -- --lab ${lab.name}`;
  const on = (host: string, command: string): string => `  ${npm} exec ${host} -- ${command}`;
  return `The cluster is up. Vote at    http://127.0.0.1:${vote}
and see how it stands at    http://127.0.0.1:${result}

The cluster's page:  ${link}
A link works once. Press Enter here for a new one.

In another terminal, in this folder, try:

${on('h1', `swarm stack services ${STACK}`)}
${on('h1', `curl -s http://${lab.address(off === 'h2' ? 'h3' : 'h2')}:${VOTE.port}/whoami`)}
${on('h1', `swarm service scale ${VOTE.service}=6`)}
${on('h1', `swarm service logs -f ${STACK}_worker`)}
${on('h1', `env REGISTRY=${registry} VOTE_VERSION=2 OPTION_B=Mate swarm stack deploy -c ${STACK_FILE} ${STACK}`)}
  ${npm} start ${off} host
  ${npm} start ${off}
${on('h1', 'swarm node ls')}

Ctrl-C here removes everything.`;
}

/** Waits for the signal. Waiting alone would not keep the Node.js process alive. */
async function staying(stopped: Promise<unknown>): Promise<void> {
  const alive = setInterval(() => undefined, 60_000);
  await stopped;
  clearInterval(alive);
}

/** `page`: undefined if nobody watches. */
async function tell(lab: Lab, story: Story, page: DemoPage | undefined): Promise<'told'> {
  const [images, restic] = await Promise.all([
    votingImages(),
    resticImage(),
    story.formCluster().then(() => page?.invite()),
  ]);
  await loadImage(lab, restic);
  await story.deploy(images);
  await story.vote();
  await story.scaleAndRoll();
  if (page) await story.drain();
  await story.takeNotes();
  await story.loseHost();
  await story.restoreNotes();
  return 'told';
}

async function demo(stopped: Promise<unknown>): Promise<void> {
  say(`making ${HOSTS} hosts on this machine`);
  const lab = await Lab.up({ name: options.lab, hosts: HOSTS, owned: true, progress: (line) => console.error(line) });
  const page = options.once ? undefined : new DemoPage(lab);
  try {
    const story = new Story(lab);
    const outcome = await Promise.race([tell(lab, story, page), stopped]).catch(async (error: unknown) => {
      console.error(`\n${getErrorMessage(error)}`);
      await explain(lab);
      throw error;
    });
    if (outcome !== 'told') process.exitCode = 130; // like a shell after Ctrl-C
    else if (!page) console.log('\nThe story is told.');
    else {
      const ports = await forward(lab, 'h1', [VOTE.port, RESULT.port]);
      console.log(`\n${hints(lab, story, ports, await page.offerLinks())}`);
      await staying(stopped);
    }
  } finally {
    say('removing everything');
    await page?.close();
    await lab.down();
  }
}

try {
  await demo(stopSignal());
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}

/** The everyday jobs, in the order in which they run. Each is judged by the engines, the disks or its output. */
import type { Driver } from './driver.js';
import type { Shop } from './shop.js';
import { HOSTS, MANAGER } from './stage.js';

export interface JobContext {
  shop: Shop;
  /** Does what the job's own interface cannot. */
  helper: Required<Driver>;
}

export interface Job {
  name: string;
  method: keyof Driver;
  /** An earlier job that must have run. */
  needs?: string;
  /** A quick job that changes nothing runs several times, and its median counts. */
  isRepeated?: true;
  /** Not timed. It also says what the shop expects after the job. */
  prepare?(context: JobContext): unknown;
  /** The job's time runs until this holds. */
  isDone?(shop: Shop): Promise<boolean>;
  /** Not timed. `since` is the job's start, in seconds since 1970. */
  verify?(context: JobContext & { output: string; since: number }): boolean | Promise<boolean>;
}

const isRunning = (shop: Shop): Promise<boolean> => shop.isRunning();

const isMarkerBackedUp = async ({ shop, helper }: JobContext): Promise<boolean> =>
  (await helper.extract()).output === shop.marker;

/** Counts the containers with these labels that the engines have started. */
async function countStarts({ stage }: Shop, since: number, labels: string[]): Promise<number> {
  const filters = ['event=start', ...labels.map((label) => `label=${label}`)].map((filter) => `--filter=${filter}`);
  const argv = ['docker', 'events', `--since=${since}`, `--until=${Date.now() / 1000}`, '--format=x', ...filters];
  return (await Promise.all(HOSTS.map((host) => stage.lab.must(host, argv)))).join('').split('\n').length - 1;
}

function prepareUpgrade({ shop }: JobContext): void {
  shop.writeFiles(shop.inputs.changedFiles);
  shop.appVersion++;
}

/** The manager is paused until the move, so that all tasks run on the worker. */
export const JOBS: Job[] = [
  { name: 'first-deploy', method: 'create', isDone: isRunning },
  {
    name: 'unchanged-deploy',
    method: 'deployUnchanged',
    isRepeated: true,
    verify: async ({ shop, since }) => (await countStarts(shop, since, ['bench.service'])) === 0 && shop.isRunning(),
  },
  {
    name: 'status',
    method: 'showStatus',
    isRepeated: true,
    verify: ({ shop, output }) =>
      output.includes(`${shop.name}_app`) || output.includes(`${shop.inputs.services.length + 1} services`),
  },
  {
    name: 'logs',
    method: 'readLogs',
    isRepeated: true,
    verify: ({ shop, output }) => output.includes(shop.lastLogLine),
  },
  { name: 'deploy', method: 'deploy', prepare: ({ shop }) => shop.version++, isDone: isRunning },
  { name: 'rollback', method: 'rollBack', needs: 'deploy', prepare: ({ shop }) => shop.version--, isDone: isRunning },
  {
    name: 'scale',
    method: 'scale',
    prepare: ({ shop }) => (shop.webReplicas += shop.inputs.addedReplicas),
    isDone: isRunning,
  },
  {
    name: 'push',
    method: 'deployCommit',
    async prepare({ shop, helper }) {
      await shop.pushCommit();
      await helper.follow();
      await shop.pushCommit();
    },
    isDone: (shop) => shop.isSiteRunning(),
  },
  {
    name: 'first-backup',
    method: 'backUp',
    prepare: ({ shop }) => shop.writeFiles(shop.inputs.files),
    verify: isMarkerBackedUp,
  },
  {
    name: 'changed-backup',
    method: 'backUp',
    needs: 'first-backup',
    prepare: ({ shop }) => shop.writeFiles(shop.inputs.changedFiles),
    verify: isMarkerBackedUp,
  },
  { name: 'unchanged-backup', method: 'backUp', needs: 'first-backup', verify: isMarkerBackedUp },
  { name: 'extract', method: 'extract', needs: 'first-backup', verify: ({ shop, output }) => output === shop.marker },
  {
    name: 'restore',
    method: 'restore',
    needs: 'first-backup',
    prepare: ({ shop }) => shop.writeFiles(shop.inputs.files, { isExpected: false }),
    isDone: isRunning,
    verify: ({ shop }) => shop.hasExpectedFiles(),
  },
  {
    name: 'upgrade',
    method: 'upgrade',
    needs: 'first-backup',
    prepare: prepareUpgrade,
    isDone: isRunning,
    verify: isMarkerBackedUp,
  },
  {
    name: 'rehearsed-upgrade',
    method: 'upgradeAfterRehearsal',
    needs: 'first-backup',
    prepare: prepareUpgrade,
    isDone: isRunning,
    async verify(context) {
      const { shop, since } = context;
      const starts = await countStarts(shop, since, ['bench.service=app', `bench.version=${shop.appVersion}`]);
      return starts >= 2 && isMarkerBackedUp(context);
    },
  },
  {
    name: 'move',
    method: 'move',
    async prepare({ shop }) {
      await shop.stage.setAvailability(MANAGER, 'active');
      if (shop.marker === '') shop.writeFiles(shop.inputs.files);
      shop.dataHost = MANAGER;
    },
    isDone: isRunning,
    verify: ({ shop }) => shop.hasExpectedFiles(),
  },
  { name: 'drain', method: 'drain', needs: 'move', isDone: (shop) => shop.isRunning(MANAGER) },
];

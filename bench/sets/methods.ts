/**
 * Compares the pauses of `freeze`, `stop` and plain restic, which reads the volume while `docker pause` holds the app.
 * The app has 10,000 uploads, and changes its SQLite file 20 times a second. It also notes the time every 20 ms, and
 * its pause is the longest gap in these notes. Each method's first backup is not measured.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resticProgram } from '../../e2e/images/restic.js';
import { until } from '../../e2e/lab/run.js';

/** The sizes of the database in MB, and the aims for `freeze` in seconds. */
const CASES = [
  { megabytes: 200, aim: 0.5 },
  { megabytes: 1000, aim: 2 },
];
const ROW_BYTES = 100_000;

const formatApp = (rows: number): string => `cd /data
  if [ ! -e db ]; then
    for d in $(seq 100); do mkdir $d; head -c 100000 /dev/urandom | split -a 3 -b 1000 - $d/; done
    sqlite3 db 'CREATE TABLE t AS SELECT randomblob(${ROW_BYTES}) AS data FROM generate_series(1, ${rows})'
  fi
  (echo 'PRAGMA synchronous = OFF;'
   while usleep 50000; do echo "UPDATE t SET data = randomblob(${ROW_BYTES}) WHERE rowid = $((RANDOM % ${rows} + 1));"; done
  ) | sqlite3 db &
  while :; do read -r now rest </proc/uptime; echo $now >>notes; usleep 20000; done`;

export interface MethodsBench {
  /** Runs a script in the folder `home`, on a host whose cluster has the target "vault". */
  shell: (script: string) => Promise<string>;
  home: string;
  rounds: number;
}

/** Returns whether the aims are met. */
export async function compareMethods(bench: MethodsBench): Promise<boolean> {
  let areAimsMet = true;
  for (const { megabytes, aim } of CASES) {
    const pauses = await measureCase(bench, `lite${megabytes}`, (megabytes * 1e6) / ROW_BYTES);
    for (const [method, seconds] of Object.entries(pauses))
      console.log(`${megabytes} MB, ${method}: pauses of ${seconds.map((each) => each.toFixed(2)).join(', ')} s`);
    areAimsMet &&= Math.max(...pauses.freeze) < aim;
  }
  return areAimsMet;
}

async function measureCase({ shell, home, rounds }: MethodsBench, stack: string, rows: number) {
  const data = `/var/lib/docker/volumes/${stack}_data/_data`;
  const deploy = (backup: object): Promise<string> => {
    const command = ['sh', '-c', formatApp(rows).replaceAll('$', () => '$$')];
    const services = { app: { image: 'sqlite:3', init: true, command, volumes: ['data:/data'] } };
    const volumes = { data: { 'x-backup': { to: 'vault', schedule: '@never', ...backup } } };
    writeFileSync(join(home, 'lite.json'), JSON.stringify({ services, volumes }));
    return shell(`swarm stack deploy --resolve-image never -c lite.json ${stack}`);
  };
  const readNotes = async (): Promise<number[]> =>
    (await shell(`cat ${data}/notes 2>/dev/null || true`)).split('\n').slice(0, -1).map(Number);
  const awaitNote = async (): Promise<void> => {
    const { length } = await readNotes();
    await until('the app runs', async () => (await readNotes()).length > length);
  };
  const measure = async (backUp: string): Promise<number[]> => {
    const pauses: number[] = [];
    while (pauses.length <= rounds) {
      await awaitNote();
      const { length } = await readNotes();
      await shell(backUp);
      await awaitNote();
      const times = (await readNotes()).slice(length - 1);
      pauses.push(Math.max(...times.map((time, index) => time - (times[index - 1] ?? time))));
    }
    return pauses.slice(1);
  };

  await deploy({ method: 'freeze', max_freeze: '10s' });
  const freeze = await measure(`swarm volume backup ${stack}_data`);
  await deploy({ method: 'stop' });
  const stop = await measure(`swarm volume backup ${stack}_data`);
  const restic = `${await resticProgram()} --quiet --no-cache -p password -r plain-${stack}`;
  await shell(`${restic} init`);
  const plain = await measure(
    `app=$(docker ps -q -f volume=${stack}_data); docker pause $app; ${restic} backup ${data}; docker unpause $app`,
  );
  // Otherwise the deploy of the next case would ask whether it continues this stack.
  await shell(`swarm stack rm --volumes ${stack}`);
  return { freeze, stop, 'plain restic': plain };
}

/** An app with SQLite and uploads in a project folder, which the method `freeze` backs up. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { containerOf } from '../compose/containers.js';
import { folder } from '../folder.js';
import { Uploader, type RestoredUploads } from './uploader.js';

export const ALBUM_VOLUME = 'album_project.data';
const URL = 'http://127.0.0.1:8090/cgi-bin/upload';

/** The idle connection keeps the WAL and its shared memory, as a server's does. */
const SERVE = String.raw`
mkdir -p /www/cgi-bin /data/uploads
cat >/www/cgi-bin/upload <<'END'
#!/bin/sh -e
printf 'Content-Type: text/plain\r\n\r\n'
echo $QUERY_STRING | dd of=/data/uploads/$QUERY_STRING conv=fsync 2>/dev/null
sqlite3 -cmd '.timeout 300000' /data/db "INSERT INTO photos VALUES ('$QUERY_STRING', randomblob(10000))" 2>&1
echo stored
END
chmod +x /www/cgi-bin/upload
echo ok >/www/index.html
(echo 'PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS photos (name PRIMARY KEY, preview);'
 echo '.shell httpd -p 80 -h /www'
 sleep 1d) | sqlite3 /data/db`;

/** Runs a backup until it is not given up, as may happen on a busy machine. Returns how often it was. */
export async function backUpPatiently(cluster: Cluster, ...command: string[]): Promise<number> {
  for (let givenUp = 0; ; givenUp++) {
    const { code, stderr } = await cluster.trySwarm(...command);
    if (code === 0) return givenUp;
    assert.ok(givenUp < 10 && stderr.includes('the freeze ended after'), stderr);
  }
}

export class Album {
  readonly uploader = new Uploader();
  readonly #cluster: Cluster;
  readonly #host: string;
  readonly #write: ReturnType<typeof folder>;
  /** The uploads that were confirmed when the last backup began. */
  #backedUpCount = 0;
  #restores = 0;

  constructor(t: TestContext, cluster: Cluster, host: string) {
    this.#cluster = cluster;
    this.#host = host;
    this.#write = folder(t);
  }

  async deploy(method: { method: string; max_freeze?: string }): Promise<void> {
    const web = {
      image: 'sqlite:3',
      init: true,
      command: ['sh', '-c', SERVE.replaceAll('$', () => '$$')],
      ports: [{ target: 80, published: 8090, mode: 'host' }],
      volumes: ['./data:/data'],
      healthcheck: { test: 'wget -q -O - 127.0.0.1', interval: '2s', timeout: '5m', retries: 1, start_period: '5m' },
      deploy: { placement: { constraints: [`node.hostname == ${this.#host}`] } },
    };
    const backup = { to: 'vault', schedule: '@never', ...method };
    const file = this.#write('compose.yaml', JSON.stringify({ 'x-backup': backup, services: { web } }));
    await this.#cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'album');
  }

  async startUploads(): Promise<void> {
    const { lab } = this.#cluster;
    const visit = ['curl', '-fsS', '--noproxy', '*', 'http://127.0.0.1:8090/'];
    await until('the album serves', async () => (await lab.exec(this.#host, visit)).code === 0);
    await this.uploader.start(lab, this.#host, URL);
  }

  async findContainer(): Promise<string> {
    return (await containerOf(this.#cluster.lab, [this.#host], 'album_web')).id;
  }

  /** Returns how many rounds were given up. */
  backUp(): Promise<number> {
    this.#backedUpCount = this.uploader.confirmed.length;
    return backUpPatiently(this.#cluster, 'volume', 'backup', ALBUM_VOLUME);
  }

  /** Restores the last backup into a new volume, and checks it. */
  async assertRestores(): Promise<void> {
    const name = `restored${++this.#restores}`;
    await this.#cluster.swarm('volume', 'restore', '--from', ALBUM_VOLUME, '--node', this.#host, name);
    await this.assertIntact(name);
  }

  /** Checks the last backup, which was restored into this volume or folder. */
  async assertIntact(source: string): Promise<void> {
    const script = `sqlite3 /data/db 'PRAGMA integrity_check; SELECT name FROM photos'; echo; cat /data/uploads/*`;
    const run = ['docker', 'run', '--rm', '--network', 'none', '--volume', `${source}:/data`, 'sqlite:3'];
    const output = await this.#cluster.lab.must(this.#host, [...run, 'sh', '-ec', script]);
    assert.match(output, /^ok\n/);
    this.uploader.assertRestored(this.#backedUpCount, parseUploads(output.slice('ok\n'.length)));
  }

  /**
   * Starts backups until swarmd is stopped with SIGSTOP while the app is frozen, and then runs `script`, which has the
   * daemon's process id in `$swarmd`. The album must be on a manager.
   */
  async stallInFreeze(script = ''): Promise<void> {
    const { lab } = this.#cluster;
    const [id, pid] = [await this.findContainer(), await lab.signal(this.#host, 'swarmd', 'SIGCONT')];
    const watch = `swarmd=${pid}
      cgroup=$(find /sys/fs/cgroup/freezer /sys/fs/cgroup -type d -name '*${id}*' -print -quit 2>/dev/null)/swarm-freeze
      is_frozen() { grep -qsx -e FROZEN -e 'frozen 1' $cgroup/{freezer.state,cgroup.events} && grep -qs . $cgroup/cgroup.procs; }
      while sleep 1; do swarm volume backup ${ALBUM_VOLUME}; done >/dev/null 2>&1 &
      until [ -d $cgroup ] && kill -STOP $swarmd && is_frozen; do
        kill -CONT $swarmd
        sleep 0.005
      done
      kill $!
      ${script}`;
    await lab.must(this.#host, ['bash', '-c', watch]);
  }
}

/** Parses the names of the rows, an empty line, and the contents of the files. */
export function parseUploads(output: string): RestoredUploads {
  const [rows = '', files = ''] = output.split('\n\n');
  return { rows: rows.split('\n'), files: files.split('\n') };
}

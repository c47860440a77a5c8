/** A visitor who keeps uploading. The app stores each upload as a file, and then as a row that has the file's name. */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { must } from '../../../lib/assert.js';
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

/** Prints the name and the outcome of each upload. Two connections keep a write in flight at most freezes. */
const CLIENT = `
const [url, prefix] = process.argv.slice(1);
const { text } = require('node:stream/consumers');
let count = 0;
const upload = (name) => new Promise((resolve) => {
  http.get(url + '?' + name, (response) => text(response).then(resolve, resolve)).on('error', resolve);
});
const run = async () => {
  for (;;) {
    const name = prefix + '-' + ++count;
    console.log(name, JSON.stringify(String(await upload(name)).trim()));
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
};
run(); run();
process.stdin.on('end', () => process.exit()).resume();`;

/** What a restored backup contains. */
export interface RestoredUploads {
  rows: readonly string[];
  files: readonly string[];
}

export class Uploader {
  readonly confirmed: string[] = [];
  readonly failures: string[] = [];
  #runs = 0;
  #stop: () => void = () => undefined;

  /** `url` answers "stored" when the row is committed. */
  async start(lab: Lab, host: string, url: string): Promise<void> {
    const client = lab.start(host, [process.execPath, '-e', CLIENT, url, `run${++this.#runs}`]);
    this.#stop = () => client.stdin?.end();
    createInterface(must(client.stdout, 'its output')).on('line', (line) => {
      if (line.endsWith(' "stored"')) this.confirmed.push(line.slice(0, line.indexOf(' ')));
      else this.failures.push(line);
    });
    await this.assertGoesOn();
  }
  stop(): void {
    this.#stop();
  }

  async assertGoesOn(): Promise<void> {
    // Two answers may have been on their way.
    const wanted = this.confirmed.length + 3;
    await until('more uploads are confirmed', () => this.confirmed.length >= wanted || this.failures.length > 0);
    assert.deepEqual(this.failures, []);
  }

  /** Checks a backup that began when `count` uploads were confirmed. */
  assertRestored(count: number, restored: RestoredUploads): void {
    const [rows, files] = [new Set(restored.rows), new Set(restored.files)];
    assert.ok(count > 0);
    const lost = this.confirmed.slice(0, count).filter((name) => !rows.has(name));
    assert.deepEqual(lost, [], 'confirmed uploads have no row');
    const withoutFile = restored.rows.filter((name) => !files.has(name));
    assert.deepEqual(withoutFile, [], 'rows have no file');
  }
}

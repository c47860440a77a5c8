// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

/** Creates the initial files for each copy, in a folder of this host and in /w of the container. */
const BEFORE = `
  mkdir -p dir/sub here; echo one >dir/one; echo two >dir/sub/two; echo old >there; echo odd >'ö d'; : >empty
  ln -s one dir/link; ln -s there to-there; ln -s nowhere to-nowhere; ln -s dir to-dir
  chmod 640 dir/one; chmod 750 dir/sub; chown -R 12:34567890 dir/one dir/sub`;

/** Source, destination and flags. Each is copied out of the container and into it. */
const COPIES: readonly (readonly [from: string, to: string, flags?: string])[] = [
  ...['new', 'here', 'there', 'here/new', 'to-dir', 'none/new'].flatMap((to) => [
    ['dir', to] as const,
    ['dir/one', to] as const,
  ]),
  ...['new', 'here', 'there'].map((to) => ['dir/.', to] as const),
  ...['new/', 'to-there', 'to-nowhere'].map((to) => ['dir/one', to] as const),
  ...['dir/link', 'to-dir'].flatMap((from) => [[from, 'new'] as const, [from, 'here'] as const]),
  ...['dir/link', 'to-dir', 'dir'].flatMap((from) => [[from, 'new', '-L'] as const, [from, 'here', '-L'] as const]),
  ['to-dir/.', 'new'],
  ['empty', 'new'],
  ['ö d', 'ä b'],
  ['none', 'new'],
];

test('copies: swarm cp has the same result as docker cp', async (t) => {
  const cluster = await Cluster.up(t, 1);
  await cluster.on('h1', 'service', 'create', '--name', 'web', 'busybox', 'sleep', '1000000');
  const copies = async (tool: string, container: string): Promise<string[]> => {
    const cases = COPIES.flatMap(([from, to, flags = '']) => [
      `copy '${from} → ${to} ${flags} out' ${flags} "${container}:/w/${from}" '${to}'`,
      `copy '${from} → ${to} ${flags} in' ${flags} '${from}' "${container}:/w/${to}"`,
    ]);
    const script = `
      folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
      container=$(docker ps -q); inside=/proc/$(docker inspect -f '{{.State.Pid}}' "$container")/root/w
      mkdir "$folder/before"; (cd "$folder/before"; ${BEFORE})
      show() { (cd "$1"; find . -printf '%p %M %U:%G %l ' -type f -exec cat {} ';' -o -printf '\\n' | sort); }
      copy() {
        echo "=== $1"; shift
        rm -rf "$folder/w" "$inside"; cp -a "$folder/before" "$folder/w"; cp -a "$folder/before" "$inside"; cd "$folder/w"
        if ${tool} cp "$@" >/dev/null 2>"$folder/said"; then echo done; else echo refused; fi
        show "$folder/w"; echo "in the container:"; show "$inside"
      }
      ${cases.join('\n')}`;
    return (await cluster.lab.must('h1', ['bash', '-c', script])).split('=== ').slice(1);
  };
  const theirs = await copies('docker', '$container');
  const ours = await copies('swarm', 'web.1');
  assert.equal(theirs.length, 2 * COPIES.length);
  assert.ok(theirs.some((one) => one.includes('refused')) && theirs.some((one) => one.includes('done')));
  assert.deepEqual(ours, theirs);

  const folder = mkdtempSync(join(tmpdir(), 'copies-'));
  t.after(() => rmSync(folder, { recursive: true }));
  await cluster.on('h1', 'exec', 'web', 'truncate', '-s', '20G', '/big');
  const copy = cluster.lab.start('h1', ['swarm', 'cp', 'web.1:/big', join(folder, 'big')]);
  const ended = once(copy, 'close');
  await until('the copy has begun', () => readdirSync(folder).length > 0);
  await cluster.lab.must('h1', ['pkill', '-INT', '-f', 'node.* cp web.1:/big']);
  assert.deepEqual(await ended, [130, null]);
  assert.deepEqual(readdirSync(folder), [], 'who gives up finds nothing half-written');
});

/** Stores that real engines seldom have. e2e/scenarios/remote/uploads.e2e.ts has the real ones. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { EngineClient } from '../../../engine/client.js';
import { tarOf, type Packed } from '../../../engine/testing/archives.js';
import { FileSpool } from '../spool.js';
import { readFromImageStore } from './read-store.js';

const idOf = (bytes: string): string => `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
const pathOf = (bytes: string): string => idOf(bytes).replace(':', '/');
const file = (content: string | Buffer): Packed[] => [{ name: 'file', content }];

const TOP = '<one|two|three>';
const IDS = [idOf('base'), idOf(TOP)];
const CONFIG = JSON.stringify({ rootfs: { diff_ids: IDS } });

/** Returns the upper layer. `disk`: the archives of the host's paths. */
async function read(t: TestContext, info: object, Id: string, disk: Record<string, Packed[]>) {
  let mounts: { Source: string; Target: string }[] = [];
  let containers = 0;
  const answer = async (method: string, url: URL, body: string): Promise<string | Buffer | undefined> => {
    if (url.pathname === '/info') return JSON.stringify({ DockerRootDir: '/d', ...info });
    if (method === 'DELETE') return String(--containers);
    if (method === 'POST') {
      mounts = (JSON.parse(body) as { HostConfig: { Mounts: typeof mounts } }).HostConfig.Mounts;
      const isMissing = mounts.some(({ Source }) => !Object.keys(disk).some((path) => path.startsWith(Source)));
      return isMissing ? undefined : JSON.stringify({ Id: `c${++containers}` });
    }
    const found =
      disk[
        mounts.reduce((path, { Source, Target }) => path.replace(Target, Source), url.searchParams.get('path') ?? '')
      ];
    return found && tarOf(found);
  };
  const server = createServer((request, response) => {
    void text(request)
      .then((body) => answer(request.method ?? '', new URL(request.url ?? '', 'http://engine'), body))
      .then((body) => response.writeHead(body === undefined ? 400 : 200).end(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const spool = new FileSpool();
  t.after(() => server.close().closeAllConnections());
  t.after(() => spool.close());
  const engine = new EngineClient(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const image = {
    Id,
    Architecture: 'arm64',
    RootFS: { Layers: IDS },
    GraphDriver: { Data: { UpperDir: '/d/top', LowerDir: '/d/base' } },
  };
  const reading = await readFromImageStore(engine, image, { isWanted: (id) => id === idOf(TOP), spool });
  assert.equal(containers, 0);
  const layer = reading?.layers.get(idOf(TOP));
  return layer && String(await buffer(layer.read()));
}

const segment = (bytes: string) => ({ type: 2, payload: btoa(bytes) });
const SPLIT = [
  ...[segment('<'), { type: 1, name: './z', size: 3 }, { type: 1, name: '.wh.gone' }],
  ...[segment('|'), { type: 1, name: 'é', size: 3 }],
  ...[segment('|'), { type: 1, name_raw: btoa('linked'), size: 5 }, segment('>')],
];
const classic = (...last: Packed[]): Record<string, Packed[]> => ({
  [`/d/image/overlay2/imagedb/content/${pathOf(CONFIG)}`]: file(CONFIG),
  [`/d/image/overlay2/layerdb/${pathOf(IDS.join(' '))}/tar-split.json.gz`]: file(
    gzipSync(SPLIT.map((line) => JSON.stringify(line)).join('\n')),
  ),
  '/d/top': [
    { name: '1/a', content: 'three' },
    { name: '1/é', content: 'two' },
    { name: '1/linked', type: 'link', linkname: '1/a' },
    ...last,
  ],
});
const OVERLAY = { Driver: 'overlay2' };

test('image store: a layer is put together from files in another order, also through hard links', async (t) => {
  assert.equal(await read(t, OVERLAY, idOf(CONFIG), classic({ name: '1/z', content: 'one' })), TOP);
});

test('image store: a changed or missing file, a refused mount and another driver leave it to the export', async (t) => {
  for (const disk of [classic({ name: '1/z', content: 'ONE' }), classic(), {}])
    assert.equal(await read(t, OVERLAY, idOf(CONFIG), disk), undefined);
  assert.equal(await read(t, { Driver: 'btrfs' }, idOf(CONFIG), classic({ name: '1/z', content: 'one' })), undefined);
});

test('image store: the containerd that has the image is found, and the platform in its index', async (t) => {
  const manifest = JSON.stringify({ config: { digest: idOf(CONFIG) }, layers: IDS.map((digest) => ({ digest })) });
  const listed = (bytes: string, architecture: string) => ({ digest: idOf(bytes), platform: { architecture } });
  const index = JSON.stringify({ manifests: [listed('attestation', 'unknown'), listed(manifest, 'arm64')] });
  const blob = (root: string, bytes: string) =>
    [`${root}/io.containerd.content.v1.content/blobs/${pathOf(bytes)}`, file(bytes)] as const;
  const blobs = [index, manifest, CONFIG, TOP].map((bytes) => blob('/var/lib/desktop-containerd/daemon', bytes));
  const info = { DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']] };
  assert.equal(
    await read(t, info, idOf(index), Object.fromEntries([blob('/var/lib/containerd', 'other'), ...blobs])),
    TOP,
  );
});

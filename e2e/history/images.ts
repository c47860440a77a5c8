/** The images of the history test, and a cache of engines that have loaded them. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { CODE_FOLDER, listLaterVersions, SITE_VOLUMES, type Images } from '../../history/backend.js';
import { haproxyImage } from '../images/haproxy.js';
import { configFile, type Image } from '../images/image.js';
import { file, layerOf, text, tree } from '../images/layer.js';
import { loadImage } from '../images/load.js';
import { postgresImage } from '../images/postgres.js';
import { nodeLayer } from '../images/programs.js';
import { redisImage } from '../images/redis.js';
import { resticImage } from '../images/restic.js';
import { sqliteImage } from '../images/sqlite.js';
import { modules } from '../images/voting-app.js';
import { cached } from '../lab/cache.js';
import { saveImageStore } from '../lab/disk.js';
import { CHECKOUT } from '../lab/programs.js';
import { usualSoftware } from '../lab/software.js';
import { withLab } from '../lab/with-lab.js';
import { PORT } from './app/peers.js';

export const IMAGE_NAMES: Images = {
  app: 'acme/app:1',
  site: 'acme/site:1',
  store: 'acme/store:1',
  memoryStore: 'acme/redis:1',
  postgres: 'postgres:15',
  customPostgres: 'acme/database:1',
  redis: 'redis:7',
};

/** Newer engines keep images in containerd by default, which the lab's disks do not provide for. */
export const ENGINE_CONFIG = { 'storage-driver': 'overlay2' };

export interface PreparedImages {
  images: readonly Image[];
  /** For the lab's option `disks`. */
  imageStore: string;
}

/** The label gives the copy its own id, so that an engine does not list the original's name for it. */
const copyImage = (image: Image, name: string): Image => ({
  ...image,
  name,
  config: { ...image.config, Labels: { 'org.opencontainers.image.title': name } },
});

async function buildAppImage(): Promise<Image> {
  const program = await layerOf([
    ...(await tree('app', join(import.meta.dirname, 'app'), (name) => name.endsWith('.js'))),
    text('app/package.json', '{ "type": "module" }\n'),
    text('usr/local/bin/app', '#!/bin/sh\nexec node /app/main.js "$@"\n', 0o755),
    ...(await modules(['pg'])),
  ]);
  const layers = [...(await sqliteImage()).layers, await nodeLayer(), program];
  return { name: IMAGE_NAMES.app, config: { Cmd: ['app'] }, layers };
}

/** As in images of PHP apps, the code is in a VOLUME. Here it is one file, with its version. */
function buildSiteImages(app: Image): Promise<Image[]> {
  const Volumes = Object.fromEntries(SITE_VOLUMES.map((path) => [path, {}]));
  const tags = [{ name: IMAGE_NAMES.site, version: 1 }, ...listLaterVersions(IMAGE_NAMES.site)];
  return Promise.all(
    tags.map(async ({ name, version }) => ({
      name,
      config: { ...app.config, Volumes, Env: [`VERSION=${version}`, `CODE_DIR=${CODE_FOLDER}`] },
      layers: [...app.layers, await layerOf([text(`${CODE_FOLDER.slice(1)}/version`, `${version}\n`)])],
    })),
  );
}

/** Passes the request to save on to the app. The scenario sets/total-loss has the real Redis. */
const REDIS_CLIENT = `#!/bin/sh -e
case $3 in
  BGSAVE) wget -qO /dev/null 127.0.0.1:${PORT}/save; echo Background saving started ;;
  INFO) echo rdb_bgsave_in_progress:0 rdb_last_bgsave_status:ok ;;
esac
`;

const buildRedisClientLayer = () => layerOf([text('usr/local/bin/redis-cli', REDIS_CLIENT, 0o755)]);

async function buildPostgresImage(): Promise<Image> {
  const image = await postgresImage(15);
  const entrypoints = await layerOf([
    file('usr/local/bin/usual-entrypoint.sh', join(CHECKOUT, 'e2e/images/postgres-entrypoint.sh'), 0o755),
    file('usr/local/bin/docker-entrypoint.sh', join(CHECKOUT, 'e2e/history/postgres-entrypoint.sh'), 0o755),
  ]);
  return { ...image, layers: [...image.layers, entrypoints] };
}

async function buildImageStore(): Promise<PreparedImages> {
  const [app, postgres] = [await buildAppImage(), await buildPostgresImage()];
  const copies = [
    ...(await buildSiteImages(app)),
    ...listLaterVersions(IMAGE_NAMES.app).map(({ name, version }) => ({
      ...app,
      name,
      config: { ...app.config, Env: [`VERSION=${version}`] },
    })),
    copyImage(app, IMAGE_NAMES.store),
    { ...copyImage(app, IMAGE_NAMES.memoryStore), layers: [...app.layers, await buildRedisClientLayer()] },
    copyImage(postgres, IMAGE_NAMES.customPostgres),
  ];
  const images = [app, postgres, ...copies, await redisImage(), await haproxyImage(), await resticImage()];
  const contents = [usualSoftware().engine, ...images.map((image) => [image.name, configFile(image).digest])];
  const key = createHash('sha256').update(JSON.stringify(contents)).digest('hex').slice(0, 16);
  const imageStore = await cached(`image-store-${key}`, (draft) =>
    withLab({ name: `images-${process.pid}`, hosts: 1, disks: {}, engines: { h1: ENGINE_CONFIG } }, async (lab) => {
      for (const image of images) await loadImage(lab, image);
      await saveImageStore(lab.name, 'h1', draft);
    }),
  );
  return { images, imageStore };
}

let prepared: Promise<PreparedImages> | undefined;

/** Loading the images takes longer than all the rest of a lab's start, so one engine does it for all later ones. */
export const prepareImages = (): Promise<PreparedImages> => (prepared ??= buildImageStore());

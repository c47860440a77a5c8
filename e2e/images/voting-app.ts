import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '../lab/programs.js';
import type { Image } from './image.js';
import { file, layerOf, text, tree, type Entry, type Layer } from './layer.js';
import { packagedPostgres, postgresImage } from './postgres.js';
import { nodeLayer } from './programs.js';
import { redisImage } from './redis.js';

/** The compiled example of stackfiles/examples/voting-app.yml. */
const APP = join(CHECKOUT, 'dist/stackfiles/examples/voting-app');
const MODULES = join(CHECKOUT, 'node_modules');
const SERVICES = ['vote', 'result', 'worker'];
const PACKAGES = ['@redis/client', 'pg'];

/** Versions of the image `vote`, for a rolling update. */
const VERSIONS = ['1', '2'];

/** Returns all images of the voting app, with the distribution's Redis and PostgreSQL under the stack file's names. */
export async function votingImages(): Promise<Image[]> {
  const layers = [await nodeLayer(), await appLayer()];
  const own = SERVICES.flatMap((service) =>
    (service === 'vote' ? VERSIONS : VERSIONS.slice(0, 1)).map((version) => imageOf(service, version, layers)),
  );
  return [...own, await redisImage(), { ...(await postgresImage(await packagedPostgres())), name: 'postgres:15' }];
}

const imageOf = (service: string, version: string, layers: readonly Layer[]): Image => ({
  name: `${service}:${version}`,
  config: { Cmd: ['node', `/app/${service}.js`], WorkingDir: '/app', Env: [`VERSION=${version}`] },
  layers,
});

/** All services share this layer. Each starts another file in it. */
async function appLayer(): Promise<Layer> {
  const programs = readdirSync(APP).filter((name) => name.endsWith('.js') && !name.endsWith('.test.js'));
  return layerOf([
    text('app/package.json', '{"type":"module"}'),
    ...programs.map((name) => file(`app/${name}`, join(APP, name))),
    ...(await modules(PACKAGES)),
  ]);
}

/** Returns these npm packages and their dependencies, as they are installed here, but only the files that run. */
export async function modules(names: readonly string[]): Promise<Entry[]> {
  const all = new Set(names);
  for (const name of all) {
    const { dependencies = {} } = JSON.parse(readFileSync(join(MODULES, name, 'package.json'), 'utf8')) as {
      dependencies?: Record<string, string>;
    };
    for (const needed of Object.keys(dependencies)) all.add(needed);
  }
  const runs = (name: string): boolean => /\.([cm]?js|json)$/.test(name);
  const trees = [...all].map((name) => tree(`app/node_modules/${name}`, join(MODULES, name), runs));
  return (await Promise.all(trees)).flat();
}

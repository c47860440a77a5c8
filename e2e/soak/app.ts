/** The image of app-main.ts, and what the soak adds to the tutorial's stack file. */
import { join } from 'node:path';
import type { Image } from '../images/image.js';
import { file, layerOf, text } from '../images/layer.js';
import { nodeLayer } from '../images/programs.js';
import { modules } from '../images/voting-app.js';

const BASE = 'soak-app:latest';

/** The file "release" has the version and the defect. */
export const DOCKERFILE = `FROM ${BASE}
COPY release /app/`;

export async function baseImage(): Promise<Image> {
  const app = await layerOf([
    file('app/shop.mjs', join(import.meta.dirname, 'app-main.js')),
    text('usr/local/bin/shop', '#!/bin/sh\nexec node /app/shop.mjs "$@"\n', 0o755),
    ...(await modules(['pg'])),
  ]);
  return { name: BASE, config: {}, layers: [await nodeLayer(), app] };
}

export const METHODS = ['postgres', 'dump'] as const;
export type Method = (typeof METHODS)[number];

const DUMPS = {
  method: 'dump',
  dump: 'pg_dump --username shop --format custom --compress 0 shop',
  load: 'pg_restore -U shop --dbname template1 --create --clean --if-exists --exit-on-error',
};

/** Returns compose.override.yaml: small logs, project folders, frequent backups, and a database on other hosts. */
export function overrides(method: Method, avoided: readonly string[]): string {
  const logging = "logging: { driver: json-file, options: { max-size: 1m, max-file: '2' } }";
  const constraints = avoided.map((host) => `node.hostname!=${host}`);
  return `x-backup: { schedule: '*/10 * * * *' }
services:
  web: { ${logging}, volumes: ['./texts:/texts:ro'] }
  worker: { ${logging}, volumes: ['./receipts:/receipts'] }
  db: { ${logging}, deploy: { placement: ${JSON.stringify({ constraints })} } }
volumes:
  db: ${JSON.stringify(method === 'dump' ? { 'x-backup': DUMPS } : {})}
`;
}

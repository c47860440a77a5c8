/** Secrets and configs ("payloads") share their commands, because both are immutable data under a name. */
import type { Config, Secret } from '../../../proto/types.js';
import type { App } from '../../app.js';
import type { listRequest } from '../shared.js';

export type Payload = Secret | Config;

/** The specification that `create` sends. */
export interface PayloadSpec {
  name: string;
  labels: Record<string, string>;
  data: Buffer;
  templating: { name: string } | null;
}

/** The cluster calls for one kind of payload. */
export interface PayloadKind {
  word: 'secret' | 'config';
  create: (app: App, spec: PayloadSpec) => Promise<Payload>;
  list: (app: App, request: ReturnType<typeof listRequest>) => Promise<Payload[]>;
  get: (app: App, ref: string) => Promise<Payload>;
  remove: (app: App, ref: string) => Promise<unknown>;
}

const secretKind: PayloadKind = {
  word: 'secret',
  create: ({ cluster }, spec) => cluster.createSecret({ spec }),
  list: async ({ cluster }, request) => (await cluster.listSecrets(request)).secrets,
  get: ({ cluster }, ref) => cluster.getSecret({ ref }),
  remove: ({ cluster }, ref) => cluster.removeSecret({ ref }),
};

const configKind: PayloadKind = {
  word: 'config',
  create: ({ cluster }, spec) => cluster.createConfig({ spec }),
  list: async ({ cluster }, request) => (await cluster.listConfigs(request)).configs,
  get: ({ cluster }, ref) => cluster.getConfig({ ref }),
  remove: ({ cluster }, ref) => cluster.removeConfig({ ref }),
};

export const payloadKinds = { secret: secretKind, config: configKind } as const;

/** Secrets and configs ("payloads") share their commands, because both are immutable data under a name. */
import type { Config, Secret } from '../../../proto/types.js';
import type { App } from '../../app.js';
import type { buildListRequest } from '../shared.js';

export type SecretOrConfig = Secret | Config;

/** The specification that `create` sends. */
export interface PayloadCreateSpec {
  name: string;
  labels: Record<string, string>;
  data: Buffer;
  templating: { name: string } | null;
}

/** The cluster calls for one kind of payload. */
export interface PayloadClient {
  noun: 'secret' | 'config';
  create: (app: App, spec: PayloadCreateSpec) => Promise<SecretOrConfig>;
  list: (app: App, request: ReturnType<typeof buildListRequest>) => Promise<SecretOrConfig[]>;
  get: (app: App, ref: string) => Promise<SecretOrConfig>;
  remove: (app: App, ref: string) => Promise<unknown>;
}

const secretClient: PayloadClient = {
  noun: 'secret',
  create: ({ cluster }, spec) => cluster.createSecret({ spec }),
  list: async ({ cluster }, request) => (await cluster.listSecrets(request)).secrets,
  get: ({ cluster }, ref) => cluster.getSecret({ ref }),
  remove: ({ cluster }, ref) => cluster.removeSecret({ ref }),
};

const configClient: PayloadClient = {
  noun: 'config',
  create: ({ cluster }, spec) => cluster.createConfig({ spec }),
  list: async ({ cluster }, request) => (await cluster.listConfigs(request)).configs,
  get: ({ cluster }, ref) => cluster.getConfig({ ref }),
  remove: ({ cluster }, ref) => cluster.removeConfig({ ref }),
};

export const payloadClients = { secret: secretClient, config: configClient } as const;

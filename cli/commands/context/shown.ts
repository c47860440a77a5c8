/** Contexts as `ls` and `inspect` show them: without their credentials. */
import { SwarmError } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { DEFAULT_HOST } from '../../connect.js';
import { Contexts, LOCAL_CONTEXT, type Context } from '../../endpoint/contexts.js';

export interface Shown {
  Name: string;
  Description: string;
  Hosts: string[];
  HasCredentials: boolean;
  /** Whether commands use it now. */
  Current: boolean;
}

const LOCAL: Context = { description: 'The daemon on this host', hosts: [DEFAULT_HOST] };

/** Throws as `Contexts.get` does. */
export function shown(app: App, name: string): Shown {
  const { description, hosts, credentials } = name === LOCAL_CONTEXT ? LOCAL : new Contexts(app.io.env).get(name);
  return {
    Name: name,
    Description: description,
    Hosts: hosts,
    HasCredentials: credentials !== undefined,
    Current: name === contextInUse(app),
  };
}

/** Returns undefined if the addresses come from elsewhere, or are wrong: these commands must work to repair that. */
export function contextInUse(app: App): string | undefined {
  try {
    return app.target.context;
  } catch (error) {
    if (error instanceof SwarmError) return undefined;
    throw error;
  }
}

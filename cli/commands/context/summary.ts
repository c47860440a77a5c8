/**
 * Describes a context for `context ls` and `context inspect`, without its credentials. As in Docker, a context is a
 * named set of daemon addresses and credentials that the CLI can connect with.
 */
import { tryCall } from '../../../lib/errors.js';
import type { App } from '../../app.js';
import { DEFAULT_HOST } from '../../connect.js';
import { ContextStore, LOCAL_CONTEXT, type ConnectionContext } from '../../endpoint/contexts.js';

export interface ContextSummary {
  Name: string;
  Description: string;
  Hosts: string[];
  HasCredentials: boolean;
  /** Whether commands currently use this context. */
  Current: boolean;
}

const LOCAL: ConnectionContext = { description: 'The daemon on this host', hosts: [DEFAULT_HOST] };

/** Throws CONTEXT_NOT_FOUND, or FILE_UNREADABLE for a damaged file. */
export function getContextSummary(app: App, name: string): ContextSummary {
  const { description, hosts, credentials } = name === LOCAL_CONTEXT ? LOCAL : new ContextStore(app.io.env).get(name);
  return {
    Name: name,
    Description: description,
    Hosts: hosts,
    HasCredentials: credentials !== undefined,
    Current: name === findActiveContextName(app),
  };
}

/**
 * Returns undefined if the daemon's address does not come from a context, or is invalid. Does not throw then, because
 * the context commands are needed to repair an invalid setting.
 */
export function findActiveContextName(app: App): string | undefined {
  return tryCall(() => app.target.context);
}

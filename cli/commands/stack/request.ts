import type { Credentials, DeployRequest } from '../../../stackfiles/deploy/make-plan.js';
import type { Io } from '../../app.js';
import { registryAuth } from '../../registry-auth.js';
import { loadSpecs } from './load.js';
import type { PlanOptions } from './options.js';

/** Reads the stack files, and returns what the command line requests. `operand`: the name of the stack. */
export async function readRequest(io: Io, operand: string | undefined, options: PlanOptions): Promise<DeployRequest> {
  return {
    ...(await loadSpecs(io, operand, options)),
    prune: options.prune === true,
    resolveImage: options.resolveImage ?? 'always',
    credentials: credentialsOf(io, options),
  };
}

/** Looks up the credentials of each image once, because a credential helper may prompt the user. */
export function credentialsOf(io: Io, { withRegistryAuth }: Pick<PlanOptions, 'withRegistryAuth'>): Credentials {
  if (!withRegistryAuth) return () => Promise.resolve('');
  const known = new Map<string, Promise<string>>();
  return (image) => {
    const asked = known.get(image) ?? registryAuth(io, image);
    known.set(image, asked);
    return asked;
  };
}

/**
 * Decides how a deploy reads the short form of `env_file`. A stack keeps the dialect of its first deploy, since the
 * other one could change a password that its database already has.
 */
import { collectItems } from '../../lib/listing.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { EnvFileDialect } from '../../stackfiles/variables/env-file.js';
import type { DeployContext } from '../context.js';
import { fetchStackHistory } from '../history.js';

type Context = DeployContext<'listServices' | 'listStackRevisions'>;

export async function fetchEnvFileDialect(context: Context, stack: string): Promise<EnvFileDialect> {
  const specs = await fetchLastSpecs(context, stack);
  // One service is enough: other clients add services without the field.
  const isCompose = specs.length === 0 || specs.some((spec) => spec.env_file_dialect !== 'docker_stack');
  return isCompose ? 'compose' : 'docker';
}

/** Returns the stack's services, or those before its removal. A removed stack is not new: its volumes stay. */
async function fetchLastSpecs(context: Context, stack: string): Promise<ServiceSpec[]> {
  const filters = { label: { values: [`${STACK_LABEL}=${stack}`] } };
  const listed = await collectItems((await context.cluster.listServices({ filters }, context.call)).services);
  if (listed.length > 0) return listed.map(({ service }) => service.spec);
  const { revisions } = await fetchStackHistory(context, stack);
  return revisions.findLast(({ services }) => services.length > 0)?.services ?? [];
}

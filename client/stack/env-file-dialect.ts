/**
 * Decides how a deploy reads the short form of `env_file`. A stack keeps the dialect of its first deploy, since the
 * other one could change a password that its database already has.
 */
import { collectItems } from '../../lib/listing.js';
import { ENV_FILE_DIALECT_LEVEL } from '../../model/features/levels.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { EnvFileDialect } from '../../stackfiles/variables/env-file.js';
import type { DeployContext } from '../context.js';
import { fetchStackHistory } from '../history.js';

type Context = DeployContext<'getCluster' | 'listServices' | 'listStackRevisions'>;

export async function fetchEnvFileDialect(context: Context, stack: string): Promise<EnvFileDialect> {
  const specs = await fetchLastSpecs(context, stack);
  // One service is enough: other clients add services without the field.
  if (specs.length > 0) return specs.some((spec) => spec.env_file_dialect !== 'docker_stack') ? 'compose' : 'docker';
  const cluster = await context.cluster.getCluster({}, context.call);
  return cluster.feature_level >= ENV_FILE_DIALECT_LEVEL ? 'compose' : 'docker';
}

/** Returns the stack's services, or those before its removal. A removed stack is not new: its volumes stay. */
async function fetchLastSpecs(context: Context, stack: string): Promise<ServiceSpec[]> {
  const filters = { label: { values: [`${STACK_LABEL}=${stack}`] } };
  const listed = await collectItems((await context.cluster.listServices({ filters }, context.call)).services);
  if (listed.length > 0) return listed.map(({ service }) => service.spec);
  const { revisions } = await fetchStackHistory(context, stack);
  return revisions.findLast(({ services }) => services.length > 0)?.services ?? [];
}

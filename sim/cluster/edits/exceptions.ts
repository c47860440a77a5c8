/** Where the past of a stack is meant to show. */

export interface Exception {
  after: 'deploy' | 'rollback';
  /** The edited keys for which it holds. */
  keys: RegExp;
  /** What may differ: paths of the picture, or the message of a deploy that ends in another way. */
  differs: RegExp;
  why: string;
}

const SCALE = /^count\.|^spec\.[^.]+\.mode\.replicated|^run\./;
const SCALE_KEYS = /\.(deploy|replicas|scale|x-autoscale(\..*)?)$/;

export const EXCEPTIONS: readonly Exception[] = [
  {
    after: 'deploy',
    keys: SCALE_KEYS,
    differs: SCALE,
    why: 'a file without a number of replicas keeps the present one',
  },
  { after: 'rollback', keys: SCALE_KEYS, differs: SCALE, why: 'the number of replicas is no part of a version' },
  {
    after: 'deploy',
    keys: /^networks\./,
    differs: /^network\.|^run\..*\.Dns|^(succeeded|unchanged): ; alone refused: network /,
    why: 'a network keeps its settings, and the deploy warns',
  },
  {
    after: 'deploy',
    keys: /\.depends_on/,
    differs: /^(succeeded|unchanged): .* waiting for service/,
    why: 'tasks that run already do not wait for a new dependency',
  },
  {
    after: 'deploy',
    keys: /\.(deploy|ports|x-route|x-ready)\b/,
    differs:
      /\.restart_policy(: null, not missing|\.condition: missing, not on_failure|\.max_attempts: missing, not 0)$/,
    why: 'a service that restarts after every exit keeps that until its file has "restart"',
  },
  {
    after: 'rollback',
    keys: /^volumes\./,
    differs: /^spec\.[^.]+\.volumes\./,
    why: 'a rollback does not end the backups',
  },
];

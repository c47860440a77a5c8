import { createHash } from 'node:crypto';

const SEPARATOR = '--';
const LENGTH_MAX = 80;

/**
 * Returns the name of the volume that holds an uploaded folder. A deploy uploads the folders that services mount from
 * the project directory (the one with the stack file). For example, "./db/data" of the stack "shop" becomes
 * "shop_project.db--data". Data is found by this name, so the format must never change. If the name cannot represent
 * the path exactly, a hash is appended.
 */
export function formatProjectVolumeName(stack: string, path: string): string {
  if (path === '.') return `${stack}_project`;
  const names = path.replace(/^\.\//, '').split('/');
  const joined = names.join(SEPARATOR);
  const isRepresentable = names.every((name) => /^[\w.]+(-[\w.]+)*$/.test(name)) && joined.length <= LENGTH_MAX;
  if (isRepresentable) return `${stack}_project.${joined}`;
  const hash = createHash('sha256').update(path).digest('hex').slice(0, 8);
  return `${stack}_project.${joined.replace(/[^\w.-]/g, '_').slice(0, LENGTH_MAX)}---${hash}`;
}

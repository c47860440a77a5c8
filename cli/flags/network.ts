import { swarmError } from '../../lib/errors.js';
import type { NetworkAttachmentConfig } from '../../proto/types.js';
import { parseCsv } from './csv.js';
import { splitPair } from './pairs.js';

/**
 * Options that only work for `docker run`. The docker CLI also accepts them for a service, but they have no effect
 * there.
 */
const RUN_ONLY = new Set(['ip', 'ip6', 'mac-address', 'link-local-ip', 'gw-priority']);

/**
 * Parses Docker's --network: "NAME", or "name=NAME,alias=OTHER,driver-opt=KEY=VALUE". The returned `target` is the name
 * or id that the user gave, and is resolved to an id later.
 */
export function parseNetwork(flag: string, text: string): NetworkAttachmentConfig {
  const invalid = (expected: string) => swarmError('INVALID_FIELD', { field: flag, value: text, expected });
  const network: NetworkAttachmentConfig = { target: '', aliases: [], driver_opts: {} };
  if (!text.includes('=')) network.target = text;
  else {
    for (const field of parseCsv(flag, text)) {
      const [rawKey, value] = splitPair(field);
      const key = rawKey.trim().toLowerCase();
      if (!field.includes('=') || key === '') throw invalid(`key=value in place of "${field}"`);
      if (RUN_ONLY.has(key)) {
        throw invalid(`no "${key}": a service has many tasks, and the cluster gives each its address`);
      }
      switch (key) {
        case 'name':
          network.target = value.trim();
          break;
        case 'alias':
          network.aliases.push(value.trim());
          break;
        case 'driver-opt': {
          const [option, setting] = splitPair(value);
          if (!value.includes('=') || option.trim() === '')
            throw invalid(`driver-opt=key=value in place of "${field}"`);
          network.driver_opts[option.trim()] = setting.trim();
          break;
        }
        default:
          throw invalid(`no "${key}": use one of name, alias, driver-opt`);
      }
    }
  }
  if (network.target === '') throw invalid('a network: network name/id is not specified');
  return network;
}

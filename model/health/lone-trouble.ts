import type { Trouble } from '../../proto/gen/swarm/v1/Trouble.js';

/** Returns a trouble that no rule finds, since it keeps alerts from being made or sent. */
export const loneTrouble = (rule: string, title: string, advice: string, detail = ''): Trouble => ({
  title,
  severity: 'critical',
  since: '',
  until: '',
  problems: [{ rule, labels: {}, text: title, detail }],
  before: '',
  advice,
  incident_id: '',
  is_muted: false,
  way_back: null,
});

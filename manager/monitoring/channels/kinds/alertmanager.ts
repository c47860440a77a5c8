/**
 * Sends alerts to Prometheus Alertmanager. Firing alerts are sent again every minute (`periodic: 'repeat'`), as
 * Alertmanager expects.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { OUTAGE_RULE_CODE } from '../../../../model/health/outage.js';
import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver, ChannelMessage } from '../types.js';

const PATH = '/api/v2/alerts';

/**
 * How long after it was sent Alertmanager resolves an alert by itself, by the kind of message. A firing alert lasts
 * long, so that a short outage of the managers causes no false all-clear. A test alert must last longer than
 * Alertmanager's usual `group_wait`, or no notification would be sent.
 */
const ALERT_LIFETIMES: Readonly<Record<ChannelMessage['kind'], Millis>> = {
  firing: 3_600_000,
  test: 120_000,
  resolved: 0,
  deploy: 0, // it takes none
};

export const alertmanager: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ pathname }) => pathname.endsWith(PATH),
  minInterval: 0,
  periodic: 'repeat',
  send(attempt) {
    const { kind, swarm, rule, severity, labels, since, title, text } = attempt.message;
    const url = new URL(attempt.url);
    if (!url.pathname.endsWith(PATH)) url.pathname = url.pathname.replace(/\/?$/, PATH);
    const alert = {
      labels: { ...labels, alertname: rule, severity, swarm },
      annotations: { summary: title, description: text },
      // `since` may come from the clock of another manager, and so lie in the future. Alertmanager refuses an alert
      // that ends before it starts.
      startsAt: formatRfc3339(Math.min(parseTime(since) || attempt.now, attempt.now)),
      // An outage of the managers is reported only after it is over, and Alertmanager notifies nobody of an alert that
      // has ended before it arrives. So that report gets the short lifetime of a test.
      endsAt: formatRfc3339(attempt.now + ALERT_LIFETIMES[rule === OUTAGE_RULE_CODE ? 'test' : kind]),
    };
    return sendHttpRequest(attempt, { url, body: JSON.stringify([alert]) });
  },
};

import type { AlertReceiverKind } from '../../protocol/alerts.js';

/** The display name and an example URL for each kind of alert channel, the most common first. */
export const RECEIVERS: Record<AlertReceiverKind, { title: string; example: string }> = {
  ntfy: { title: 'ntfy', example: 'https://ntfy.sh/TOPIC' },
  slack: { title: 'Slack', example: 'https://hooks.slack.com/services/…' },
  discord: { title: 'Discord', example: 'https://discord.com/api/webhooks/…' },
  telegram: { title: 'Telegram', example: 'https://api.telegram.org/botTOKEN/sendMessage?chat_id=ID' },
  email: { title: 'E-mail', example: 'smtp://USER:PASSWORD@HOST?from=ADDRESS&to=ADDRESS' },
  alertmanager: { title: 'Alertmanager', example: 'http://HOST:9093/api/v2/alerts' },
  webhook: { title: 'Webhook', example: 'https://example.com/hook' },
  deadman: { title: "Dead man's switch", example: 'https://example.com/ping/TOKEN' },
};

import { defineError } from './row.js';

/**
 * Errors of alert channels: the destinations, such as webhooks, to which alerts are sent. No message contains any part
 * of a channel's URL.
 */
export const channelErrors = {
  CHANNEL_URL_INVALID: defineError('invalid URL of an alert channel: {why}', 'INVALID_ARGUMENT'),
  CHANNEL_EXISTS: defineError('the alert channel {name} already has this URL', 'ALREADY_EXISTS'),
  CHANNEL_NOT_ADDED: defineError(
    'the test message ({kind}) was not delivered: {why}. No channel was added',
    'FAILED_PRECONDITION',
  ),
  CHANNEL_TEST_FAILED: defineError('the test message to {name} was not delivered: {why}', 'FAILED_PRECONDITION'),
};

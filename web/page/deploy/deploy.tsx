import { View } from '../ui/layout.js';

export const DeployView = () => <View title="Deploy" />;

import { View } from '../ui/layout.js';

export const VolumeView = ({ name }: { name: string }) => <View title={name} />;

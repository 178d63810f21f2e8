"""Shows how to use the generated package."""

import unittest

from generated import sensors

READING = sensors.Reading(id=7, room="lab", celsius=21.5)
# 12 more bytes: version 1, id 7, tag 3, the three bytes of "lab", and 215 tenths of a degree.
FRAME = bytes.fromhex("0000000c 01 00000007 03 03 6c6162 00d7")


class ProtocolTest(unittest.TestCase):
    def test_reading_becomes_its_bytes_and_back(self) -> None:
        self.assertEqual(sensors.encode_sensor_message(READING, version=1), FRAME)
        self.assertEqual(sensors.decode_sensor_message(FRAME), (READING, 1))

    def test_frame_that_ends_early_is_refused(self) -> None:
        with self.assertRaises(sensors.WireError) as refused:
            sensors.decode_sensor_message(FRAME[:-1])
        self.assertEqual((refused.exception.code, refused.exception.path), ("ERR_WIRE_TRUNCATED", "frame.length"))

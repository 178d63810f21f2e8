package protocol

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"example.com/protocol/generated/sensors"
)

var reading = &sensors.Reading{ID: 7, Room: "lab", Celsius: 21.5}

// 12 more bytes: version 1, id 7, tag 3, the three bytes of "lab", and 215 tenths of a degree.
var frame = []byte{0, 0, 0, 12, 1, 0, 0, 0, 7, 3, 3, 0x6c, 0x61, 0x62, 0x00, 0xd7}

func TestReadingBecomesItsBytesAndBack(t *testing.T) {
	encoded, err := sensors.AppendSensorMessage(nil, reading, sensors.V1)
	if err != nil || !bytes.Equal(encoded, frame) {
		t.Errorf("encoded %x, error %v", encoded, err)
	}
	decoded, version, err := sensors.DecodeSensorMessage(frame)
	if err != nil || version != sensors.V1 || !reflect.DeepEqual(decoded, reading) {
		t.Errorf("decoded %+v in version %v, error %v", decoded, version, err)
	}
}

func TestFrameThatEndsEarlyIsRefused(t *testing.T) {
	_, _, err := sensors.DecodeSensorMessage(frame[:len(frame)-1])
	refused, ok := errors.AsType[*sensors.WireError](err)
	if !ok || refused.Code != sensors.CodeTruncated || refused.Path != "frame.length" {
		t.Errorf("got the error %v", err)
	}
}

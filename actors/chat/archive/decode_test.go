package archive

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
)

const (
	plainMessage = `{"type":"message","room":"a:1","id":12,"at":30,"from":"é","body":{"t":["\u00e9\n",-1.5e3,null]},` +
		`"reply_to":1}`
	plainMember = `{"type":"member","room":"a:1","user":"ann","role":"owner","read":0}`
	plainUser   = `{"type":"user","id":"ann","name":"Ann"}`
	plainBatch  = `{"drop_expired":true,"update":true,"may_hold":true,` +
		`"room":{"type":"room","id":"a:1","created_at":1},` +
		`"messages":[` + plainMessage + `,{"type":"message","room":"a:1","id":13,"at":31,"deleted":true}],` +
		`"members":[` + plainMember + "]}\n"
)

// variants returns a text, and the results of cutting, inserting into or replacing each of its bytes.
func variants(text string) (all [][]byte) {
	pieces := []string{"", "\x00", "\xff", `\ud800`, "null", strings.Repeat("9", 17), strings.Repeat("9", 18)}
	pieces = append(pieces, strings.Split("\"\\{}[],: \t\n01-+.eEuM", "")...)
	for i := range len(text) + 1 {
		all = append(all, []byte(text[:i]))
		for _, piece := range pieces {
			all = append(all, []byte(text[:i]+piece+text[i:]), []byte(text[:i]+piece+text[min(i+1, len(text)):]))
		}
	}
	return all
}

func TestDecodePlainAgreesWithPackageJSON(t *testing.T) {
	for _, plain := range []string{plainMessage, plainMember, plainUser} {
		if DecodePlain([]byte(plain)) == nil {
			t.Errorf("%s is not plain", plain)
		}
		for _, line := range variants(plain) {
			got := DecodePlain(line)
			if got == nil {
				continue
			}
			want := reflect.New(reflect.TypeOf(got).Elem()).Interface()
			if err := json.Unmarshal(line, want); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q: got %+v, want %+v, %v", line, got, want, err)
			}
		}
	}
}

func TestDecodeBatchAgreesWithPackageJSON(t *testing.T) {
	if b := decodePlainBatch([]byte(plainBatch)); b == nil || string(AppendLine(nil, b)) != plainBatch {
		t.Errorf("the plain form is not what AppendLine writes: %+v", b)
	}
	deep := strings.Replace(plainBatch, "null", strings.Repeat("[", 9997)+strings.Repeat("]", 9997), 1)
	for _, data := range slices.Concat(variants(plainBatch), [][]byte{[]byte(deep)}) {
		got, err := DecodeBatch(data)
		want := &Batch{}
		wantErr := json.Unmarshal(data, want)
		if !reflect.DeepEqual(err, wantErr) || !reflect.DeepEqual(got, want) {
			t.Errorf("%.400q: got %+v, %v; want %+v, %v", data, got, err, want, wantErr)
		}
	}
}

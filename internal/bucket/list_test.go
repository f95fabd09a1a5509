package bucket

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

// The tests in test/e2e/files use a real store, whose bucket is in the path.
func TestListPagesWithTheBucketInTheHost(t *testing.T) {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const page = "<ListBucketResult><Contents><Key>%s%s</Key></Contents>%s</ListBucketResult>"
		switch query := r.URL.Query(); {
		case r.URL.Path != "/":
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		case query.Get("continuation-token") == "next":
			fmt.Fprintf(w, page, query.Get("prefix"), "b", "")
		default:
			fmt.Fprintf(w, page, query.Get("prefix"), "a",
				"<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>")
		}
	}))
	defer store.Close()
	var keys []string
	for o, err := range New(Config{URL: store.URL + "/a/prefix"}).List(t.Context(), "x/") {
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, o.Key)
	}
	if !slices.Equal(keys, []string{"x/a", "x/b"}) {
		t.Errorf("listed %q", keys)
	}
}
